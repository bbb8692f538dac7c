/** What other features may ask about the nodes of earlier releases. */
export { joinsEarly, takesMemberPrekey, takesSummaries } from './versions.ts'
