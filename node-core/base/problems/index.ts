export type { Problems } from './problems.ts'
