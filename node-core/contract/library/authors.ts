/** Who wrote each part of a message, and what follows from that for shares, the search index and assistants. Pure. */
import type { Author, Message, Part, Role } from '../content.ts'

const roleAuthors: Readonly<Record<Role, Author>> = { user: 'person', assistant: 'model', tool: 'tool', system: 'program' }

/** Models make pictures through these tools. The last is the name of ChatGPT's. */
const pictureMaker =
  /(?:^|[^a-z])(?:image.?(?:gen|edit)|(?:generate|create|edit).?image|dall.?e|text2im|flux$|stable.?diffusion)|^t2uay3k\./i
export const makesPictures = (tool: string | undefined): boolean => pictureMaker.test(tool ?? '')

/** The author that a role and a part's type imply. */
export function impliedAuthor(role: Role, type: string): Author {
  if (type === 'tool-result') return 'tool'
  // Providers add memories and reminders to a prompt as blocks of their own types.
  if (type === 'unknown') return role === 'user' || role === 'system' ? 'program' : 'tool'
  return type === 'artifact' && role === 'tool' ? 'model' : roleAuthors[role]
}

/** A file that follows a tool's result came with it. Any other file in an answer that used tools may have too. */
function fileAuthor(
  { role, parts, author: name }: Pick<Message, 'role' | 'parts' | 'author'>,
  file: Part,
  before?: Part,
): Author {
  const calls = parts.filter((part) => part.type === 'tool-call')
  const isPicture = file.type === 'attachment' && file.kind === 'image'
  const madeBy = (...tools: (string | undefined)[]): Author => (isPicture && tools.some(makesPictures) ? 'model' : 'tool')
  if (before?.type === 'tool-result') {
    const call = before.id ? calls.find(({ id }) => id === before.id) : calls.length === 1 ? calls[0] : undefined
    return madeBy(before.name ?? call?.name ?? name)
  }
  if (role === 'tool') return madeBy(name)
  return role === 'assistant' && calls.length > 0 ? madeBy(...calls.map((call) => call.name)) : roleAuthors[role]
}

/** The author of each part: the one that its reader stated, or else the one that its place implies. */
export function authorsOf(message: Pick<Message, 'role' | 'parts' | 'author'>): Author[] {
  let before: Part | undefined
  return message.parts.map((part) => {
    if (part.type === 'attachment') return part.author ?? fileAuthor(message, part, before)
    if (part.type !== 'unknown' && !(part.type === 'text' && part.author === 'tool')) before = part
    return part.author ?? impliedAuthor(message.role, part.type)
  })
}

export type Category = 'said' | 'reasoning' | 'tools' | 'system'

/**
 * Only what was `said` is in a default share, ranks as conversation in search, and is read by an assistant that asks for no
 * steps. `type` is a part's type or a unit's kind.
 */
export function categoryOf(author: Author, type: string, isFolded = false): Category {
  if (type === 'reasoning') return 'reasoning'
  if (author === 'tool' || type === 'tool-call') return 'tools'
  if (author === 'program') return 'system'
  // Documents, drafts and questions with choices are the answer, whatever tool carried them.
  if (!isFolded || type === 'artifact') return 'said'
  // A folded message went to a tool or a subagent, or came from one.
  return author === 'person' ? 'system' : 'tools'
}
