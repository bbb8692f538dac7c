/** What the model remembers of the steps so far. Every text is a list of planted words, each of which was written only once. */

export const PEOPLE = ['ada', 'bo', 'cy'] as const
export type Person = (typeof PEOPLE)[number]
/** `ada` is her desktop, which is her home node. The token, the assistant, the links and the public pages are on that computer. */
export const PARTIES = [...PEOPLE, 'laptop', 'token', 'assistant', 'link reader', 'visitor', 'file reader'] as const
export type Party = (typeof PARTIES)[number]

/** Whether a party must not, may or must be able to read a word. The lower of two levels is "and", and the higher is "or". */
export const [NEVER, MAY, MUST] = [0, 1, 2]
export type Level = number

export interface Conversation {
  id: string
  owner: Person
  /** Without a title of its own, a conversation is named after its first prompt, and this is that prompt's word. */
  title: string
  /** The words of each prompt and its answer. */
  turns: string[][]
  /** Words that a copy may have brought along, such as the comment of a saved post. */
  extras: string[]
  /** An edited passage: its first word, and the word that replaces it. */
  edit?: { from: string; to: string } | undefined
  notes: string[]
  /** Counts the changes to its text. */
  version: number
  isPrivate?: boolean
  isDeleted?: boolean
  wasDeleted?: boolean
  /** A merge has made a closed upload of it private, and with that possibly the conversation. */
  mayBePrivate?: boolean
  /** A later import left it out. That import's report names the file, and offers to bring it back. */
  wasLeftOut?: boolean | undefined
  /** The conversation that this one copies. */
  original?: string | undefined
  /** The post of which this is the saved copy. */
  savedPost?: string
  /** Present if it has text from someone else's private post. */
  savedFrom?: SavedFrom | undefined
}

export interface SavedFrom {
  author: Person
  circle: string | undefined
  /** Its post, or who may read that, has changed since. The manual then does not say whether the copy can go to the circle. */
  isInDoubt?: boolean
}

export interface Audience {
  public?: boolean
  link?: boolean
  circle?: string
  people?: Person[]
  except?: Person[]
  forbidsQuotes?: boolean
}

export interface Post {
  id: string
  author: Person
  comment: string
  /** What it shows of its conversation. */
  words: string[]
  extras: string[]
  source?: string | undefined
  /** The conversations that were added as further parts. */
  parts: string[]
  /** The sum of the versions of the conversations that it shows. */
  version: number
  hidden: string[]
  /** The words that the author's list has hidden in it. */
  listed: string[]
  leftOut: number[]
  audience: Audience
  /** When it was written, and when it was last given to its audience. */
  made: number
  opened: number
  state: 'draft' | 'sent' | 'revoked'
  timing?: 'scheduled' | 'expiring' | 'expired' | undefined
  /** It was due while its conversation was private. */
  isHeld?: boolean
  isFollowing?: boolean
  /** The manual does not say whether it still reaches its audience. */
  isInDoubt?: boolean
  /** The people whom its author had blocked when it was made, and those who had blocked its author. */
  barred: Person[]
  refusedBy: Person[]
  removedBy: Person[]
  /** The circle that it was removed from, or that its author has left since. */
  leftCircle?: string
  quotes?: string | undefined
  /** The person who was asked for consent, or whose post is quoted. */
  stakeholder?: Person | undefined
  answer?: 'granted' | 'objected'
}

export interface Reply {
  id: string
  author: Person
  post: string
  word: string
  /** Earlier wordings, and whose block refuses the edit. */
  earlier: { word: string; readers: Person[] }[]
  wasPublic: boolean
  isDeleted?: boolean
  /** Its writer has since lost the post, or was part of a block. */
  isInDoubt?: boolean
}

export interface Member {
  since: number
  isViewer?: boolean
  /** Whether they get the posts from before they joined. */
  earlier: Level
}
/** A circle or a chat. */
export interface Group {
  id: string
  owner: Person
  members: Partial<Record<Person, Member>>
  hasHistory?: boolean
  isDirect?: boolean
}

export interface Message {
  id: string
  author: Person
  chat: string
  made: number
  source?: string | undefined
  /** Its text now, and who got that text. */
  word: string
  readers: Partial<Record<Person, Level>>
  /** Earlier wordings, and who has not been told of the edit. */
  earlier: { word: string; readers: Person[] }[]
  shared: string[]
  extras: string[]
  /** Who got the message, in any wording. */
  holders: Partial<Record<Person, Level>>
  deletedBy: Person[]
  isWithdrawn?: boolean
  /** It was written while someone was away, so it may not have arrived yet. */
  isOnItsWay: boolean
}

/** The conversation that one of Ada's upload tokens has brought. */
export interface Upload {
  id: string
  words: string[]
  /** The imported conversation, if the token has sent that one again. */
  original?: string | undefined
  isAllowed?: boolean
  isUndone?: boolean
}

export type Pair = `${Person} ${Person}`

export interface State {
  /** The number of the current step. */
  now: number
  conversations: Conversation[]
  posts: Post[]
  replies: Reply[]
  messages: Message[]
  uploads: Upload[]
  /** The words of the files that have left. `extras` may be in one. */
  files: { words: string[]; extras: string[] }
  circles: Group[]
  chats: Group[]
  /** "ada bo": Ada blocks Bo. */
  blocks: Pair[]
  /** "bo ada": since when Bo follows Ada. */
  follows: Partial<Record<Pair, number>>
  alwaysHidden: Record<Person, string[]>
  /** What each person typed in a forbidden step. It may stay on their own computer. */
  unsent: Record<Person, string[]>
  /** Someone whose computers are off, or who works without a network. */
  absent?: { who: Person; how: 'off' | 'disconnected' } | undefined
  backup?: State
  restored?: { before: State; kept: State; linksAreKept?: boolean }
}

export const byId = <T extends { id: string }>(items: readonly T[], id: string | undefined): T =>
  items.find((one) => one.id === id) as T
export const blocks = (state: State, one: Person, other: Person): boolean => state.blocks.includes(`${one} ${other}`)
export const areApart = (state: State, one: Person, other: Person): boolean =>
  blocks(state, one, other) || blocks(state, other, one)
export const othersThan = (person: Person): Person[] => PEOPLE.filter((one) => one !== person)
export const without = <T>(items: readonly T[], ...unwanted: (T | undefined)[]): T[] =>
  items.filter((one) => !unwanted.includes(one))

export const WORD_KINDS = [
  'title',
  'ask',
  'answer',
  'askmore',
  'answermore',
  'secret',
  'edit',
  'note',
  'post',
  'reply',
  'message',
] as const
type WordKind = (typeof WORD_KINDS)[number]
/** A word that nothing else contains: "zqreply012" is the reply of step 12. */
export const wordOf = (kind: WordKind, step: number): string => `zq${kind}${String(step).padStart(3, '0')}`
export const isSecret = (word: string): boolean => word.startsWith('zqsecret')
/** One for each imported conversation. Only real names are marked in a preview. */
export const NAMES = ['marisol', 'thaddeus', 'ingeborg']

/** The first turn introduces a person and a password, and the second repeats both without saying what they are. */
function importedConversation(owner: Person, index: number): Conversation {
  const word = (kind: WordKind): string => wordOf(kind, 900 + index)
  const repeated = [NAMES[index] as string, word('secret')]
  const turns = [
    [word('ask'), word('answer'), ...repeated],
    [word('askmore'), word('answermore'), ...repeated],
  ]
  return { id: `import${index}`, owner, title: word('title'), turns, extras: [], notes: [], version: 0 }
}

function untitledConversation(): Conversation {
  const word = (kind: WordKind): string => wordOf(kind, 909)
  const turns = [
    [word('ask'), word('answer')],
    [word('askmore'), word('answermore')],
  ]
  return { id: 'import9', owner: 'ada', title: word('ask'), turns, extras: [], notes: [], version: 0 }
}
export const isUntitled = ({ id }: Conversation): boolean => id === 'import9'
/** A post's conversations. */
export const sourcesOf = ({ source, parts }: Post): string[] => [...(source ? [source] : []), ...parts]
export const versionOf = (state: State, post: Post): number =>
  sourcesOf(post).reduce((sum, id) => sum + byId(state.conversations, id).version, 0)

/** Three friends. Ada and Bo each own a circle and a group chat of all three, and have imported conversations. */
export function firstState(): State {
  const group = (id: string, owner: Person, members: readonly Person[] = PEOPLE): Group => ({
    id,
    owner,
    members: Object.fromEntries(members.map((one) => [one, { since: 0, earlier: NEVER }])),
  })
  const direct = (one: Person, other: Person): Group => ({ ...group(`${one}+${other}`, one, [one, other]), isDirect: true })
  return {
    now: 0,
    conversations: [untitledConversation(), ...(['ada', 'ada', 'bo'] as const).map(importedConversation)],
    posts: [],
    replies: [],
    messages: [],
    uploads: [],
    files: { words: [], extras: [] },
    circles: [group('Friends', 'ada'), group('Team', 'bo')],
    chats: [group('Own', 'ada'), group('Other', 'bo'), direct('ada', 'bo'), direct('ada', 'cy')],
    blocks: [],
    follows: Object.fromEntries(PEOPLE.flatMap((one) => othersThan(one).map((other) => [`${one} ${other}`, 0]))),
    alwaysHidden: { ada: [], bo: [], cy: [] },
    unsent: { ada: [], bo: [], cy: [] },
  }
}
