/** Exports the checks that other features use to support nodes of earlier releases. */
export { joinsEarly, takesChatDelete, takesMemberPrekey, takesPins, takesSummaries } from './versions.ts'
