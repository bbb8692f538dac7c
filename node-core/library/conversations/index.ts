/** The library feature's interface for other features. */

export { everyItem } from './copies.ts'
export { deletedAmong, hasDeleted, lastDeletion, statesOf } from './deletion/deleted.ts'
export { deleteConversations, digestParts } from './deletion/deletion.ts'
export { erasableImports } from './deletion/erasable.ts'
export { leftoverTombstones } from './deletion/leftover.ts'
export { keptNotesHolder, markEarlierKeptNotes } from './deletion/unseen-notes.ts'
export type { Grouping, Membership } from './facets/grouping.ts'
export { type TagRow, taggingOf, taggingsIn, taggingsNamed, tagsOf, tagsOfMany } from './facets/tag-reads.ts'
export { foldedTag, taggingName } from './facets/taggings.ts'
export { conversationIdFor, messageKeyFor } from './ids.ts'
export { conversationEvent, correctionEvent, documentEvent } from './ingest/direct.ts'
export { prepareGrowth } from './ingest/growth.ts'
export {
  contentTag,
  type ExistingConversation,
  type PrepareContext,
  type Prepared,
  type PrepareResult,
  prepareConversation,
} from './ingest/prepare.ts'
export { outcomes, type PreparedImport } from './ingest/prepared.ts'
export { READERS_REVISION } from './projection/outdated.ts'
export { libraryTables } from './projection/projection.ts'
export { citationsOf } from './reading/citations.ts'
export { importedAmong, matchingIdsQuery } from './reading/list.ts'
export { shownAmong, shownAt } from './reading/many.ts'
export { type OpenPath, type PathMessage, pathIn } from './reading/open-path.ts'
export { nearestPlace, type Place, placeAt } from './reading/places.ts'
export type { AccountRef, ConversationTree, Library, VisibleConversation } from './reading/read.ts'
export { type ScopedAccount, type ScopedCall, scoped, whereOpen } from './reading/scoped.ts'
export { messagesBefore } from './reading/search-results.ts'
export { agentSources, isSubagent } from './reading/session-labels.ts'
export { idOfEntry, summaryOf, unitView } from './reading/views.ts'
export type { ConversationState } from './rules.ts'
export { describeFile, hasDamage, isReplaced, partlyLost } from './store/damage.ts'
export { findRow, headOf, loadStamps, loadState, rowAt, rowColumns, rowsAt, type StoredRow, sourceOf } from './store/load.ts'
export {
  editBase,
  editId,
  garbageCollect,
  type NoteState,
  noteName,
  openNote,
  rewrite,
  textAndRevision,
  textAt,
  textIn,
} from './store/notes.ts'
export { conversationHash } from './store/rows.ts'
export { states } from './store/tables.ts'
export type { TreeEntry } from './store/tree-block.ts'
export { contributingImports, contributionAt, unvouchedParts, visibleContributions, visibleExtent } from './store/visibility.ts'
export { isFromPrompt, promptsIn, subjectIn, TITLE_WITHIN, titleFromAnswers, titleFromPrompts } from './text/prompt-titles.ts'
export { searchTextOf, type Unit, unitsOf } from './text/units.ts'
