/** Lets search filter and load its matches. Implemented by the library. */
import type { Message, Role, Source } from '../contract/content.ts'
import type { ConversationId, ImportId, MessageId, NoteId, UnitId } from '../contract/ids.ts'
import type { Position, Secret } from '../text/found-credentials.ts'

/** Filters evaluated by the library. An absent filter matches everything. */
export interface MatchFilter {
  source?: readonly Source[] | undefined
  /** The index filters messages by model itself. Titles and notes match if their conversation uses the model. */
  model?: readonly string[] | undefined
  project?: readonly string[] | undefined
  projectLimit?: readonly string[] | undefined
  private?: boolean | undefined
  tag?: readonly string[] | undefined
  made?: readonly string[] | undefined
  minQuestions?: number | undefined
  maxQuestions?: number | undefined
  lastBefore?: number | undefined
  archived?: boolean | undefined
  starred?: boolean | undefined
  inferred?: boolean | undefined
  import?: ImportId | undefined
  conversation?: ConversationId | undefined
  /** For a search of whole conversations. The index filters messages by date itself. */
  from?: number | undefined
  to?: number | undefined
}
/** Returns the texts without their credentials. They are read together. `bare` are secrets that only their conversation shows. */
export type RemoveCredentials = (texts: readonly string[], bare?: readonly string[]) => Promise<string[]>
/** A matched document's current content. */
export interface MatchedDocument {
  conversation: { id: ConversationId; title: string | null; source: Source } | null
  /** Set for a message or the title of an archived conversation that came from a share link. */
  isLinkCopy?: boolean
  kind: 'message' | 'title' | 'note'
  message?: MessageId
  note?: NoteId
  role: Role | null
  time: number | null
  text: string
  /** For a message, the whole texts that `text` shortens, and how to make `text` from changed ones. */
  whole?(): { texts: string[]; textFrom(changed: readonly string[]): string }
  /** For a message, itself and the few before it on its path, which hold the command or the question that it answers. */
  exchange?: { message: Message; earlier(): Promise<Message[]> }
  /** The unit that contains `excerpt`. */
  unitWith(excerpt: string): UnitId | undefined
}
/** The stored result of checking a document's whole conversation or post. */
export interface KnownCredentials {
  /** In the texts of `whole`, or else in `text`. Undefined for a document that was not part of the check, such as a note. */
  positions: readonly Position[] | undefined
  secrets: readonly Secret[]
}
export interface MatchSource {
  /** An element is undefined if no current result is stored. */
  credentials?(account: number, places: Parameters<MatchSource['documents']>[1]): Promise<(KnownCredentials | undefined)[]>
  /**
   * Returns a predicate over local conversation ids (0: no conversation), or undefined if everything matches. Error:
   * `not-found` for an unknown conversation.
   */
  allowed(account: number, filter: MatchFilter): Promise<((conversation: number) => boolean) | undefined>
  /** Visible conversations with a tag that `matches`, and when they last changed, in seconds. */
  tagged(account: number, matches: (tag: string) => boolean): Promise<{ conversation: number; time: number }[]>
  /** Visible conversations that show another title than the indexed one. `time` is in seconds. */
  retitled(account: number): Promise<{ conversation: number; ordinal: number; time: number; title: string }[]>
  /** Loads documents together. An element is undefined if its document has been deleted. */
  documents(
    account: number,
    places: readonly { conversation: number; ordinal: number; role: number }[],
  ): Promise<(MatchedDocument | undefined)[]>
}
