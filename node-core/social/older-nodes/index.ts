/** Exports the checks that other features use to support nodes of earlier releases. */
export { joinsEarly, takesMemberPrekey, takesSummaries } from './versions.ts'
