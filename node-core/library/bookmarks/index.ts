/** Stars, for exports and imports. */
export { type PartId, splitPartId, starred } from './star-records.ts'
