/**
 * Gives a stored conversation a better title than "ls" or "New chat", and tells which sessions are not worth listing. Both are
 * derived when they are read, so the log stays as it was imported.
 */
import { LRUCache } from 'lru-cache'
import type { Message, Source } from '../../../contract/content.ts'
import { isVivimError } from '../../../contract/errors.ts'
import { sourceFacts } from '../../../contract/library/sources.ts'
import { isPlaceholderTitle, isSlight, isSmallTalk, isWeakTitle } from '../../../contract/library/title.ts'
import { isObject } from '../../../util/is-object.ts'
import { isFromPrompt, promptsIn, subjectIn, TITLE_WITHIN, titleFromAnswers, titleFromPrompts } from '../text/prompt-titles.ts'
import type { VisibleConversation } from './visible.ts'

export interface SessionLabels {
  /** The conversation with the title to show. */
  titled(shown: VisibleConversation): Promise<VisibleConversation>
  /** Whether it is a subagent, or a short session in which nothing was asked. */
  isMinor(shown: VisibleConversation): Promise<boolean>
  release(): void
}
interface SessionContent {
  extra(shown: VisibleConversation): Promise<Record<string, unknown> | undefined>
  /** Of the active path. */
  firstMessages(shown: VisibleConversation, count: number): Promise<Message[]>
}
interface Opening {
  subject?: string | undefined
  isEmpty?: boolean
}

export const agentSources: readonly Source[] = sourceFacts.flatMap(({ source, folders }) => (folders ? source : []))
/** These mark a subagent in their metadata, which is costly to read. */
const markInMetadata: ReadonlySet<string> = new Set(['codex', 'gemini-cli', 'opencode'])
/** A session with more messages did some work, whatever its prompts were. */
const FEW_MESSAGES = 16
const REMEMBERED = 20_000

/** A subagent is normally part of its session. It is a conversation of its own if its file was imported alone. */
export const isSubagent = (key: string, extra: Record<string, unknown> = {}): boolean =>
  /(?:^|\/)agent-[^/]*$/.test(key) ||
  [extra.thread_source, extra.kind].includes('subagent') ||
  Boolean((isObject(extra.source) && extra.source.subagent) || extra.parentID)

const asksNothing = (messages: readonly Message[]): boolean =>
  promptsIn(messages).every(({ text, command, isSetting }) => isSetting || (!command && isSmallTalk(text))) &&
  !messages.some(({ parts }) => parts.some(({ type }) => type === 'attachment'))

/** A command, or two words such as “Fix login”, say more than the first line of most answers. */
const yieldsToAnswer = (subject: string): boolean => isSlight(subject) && /^[^/\s]\S*$|[:：]$/.test(subject)

/** Caches `read` until the conversation changes. Damaged content gives undefined, so that it can still be listed and deleted. */
function remembered<T extends object | boolean>(read: (shown: VisibleConversation) => Promise<T>) {
  const known = new LRUCache<string, T>({ maxSize: REMEMBERED, sizeCalculation: () => 1 })
  async function of(shown: VisibleConversation): Promise<T | undefined> {
    const key = `${shown.account.id}/${shown.row.id}/${shown.row.version}`
    try {
      const value = known.get(key) ?? (await read(shown))
      known.set(key, value)
      return value
    } catch (error) {
      if (isVivimError(error)) return undefined
      throw error
    }
  }
  return { of, clear: () => known.clear() }
}

export function createSessionLabels({ extra, firstMessages }: SessionContent): SessionLabels {
  const subagents = remembered(async (shown) => isSubagent(shown.head.key, await extra(shown)))
  const openings = remembered(async (shown): Promise<Opening> => {
    const start = await firstMessages(shown, FEW_MESSAGES)
    const stored = shown.head.title ?? ''
    const messages = isSlight(subjectIn(start) ?? '') ? await firstMessages(shown, TITLE_WITHIN) : start
    // A short name that the user or the program gave a session stays.
    if (!isWeakTitle(stored) && !isFromPrompt(stored, messages)) return {}
    const subject = subjectIn(messages)
    if (subject) return { subject: (yieldsToAnswer(subject) && titleFromAnswers(messages)) || subject }
    const isEmpty = shown.row.messages <= FEW_MESSAGES && asksNothing(start)
    const first = isPlaceholderTitle(stored) ? titleFromPrompts(messages) : undefined
    return { subject: (isEmpty ? undefined : titleFromAnswers(messages)) ?? first, isEmpty }
  })
  const isUnnamedSession = ({ source, head, row }: VisibleConversation): boolean =>
    agentSources.includes(source) && !row.document && head.edits.title?.value == null
  async function openingOf(shown: VisibleConversation): Promise<Opening | undefined> {
    const { head, row } = shown
    const isChosen = row.document || head.edits.title?.value != null
    const title = head.title ?? ''
    const needsTitle = isUnnamedSession(shown) ? isWeakTitle(title) || isSlight(title) : isPlaceholderTitle(title)
    return !isChosen && needsTitle ? await openings.of(shown) : undefined
  }
  return {
    async titled(shown) {
      const title = (await openingOf(shown))?.subject
      return title ? { ...shown, head: { ...shown.head, title } } : shown
    },
    async isMinor(shown) {
      if (!isUnnamedSession(shown)) return false
      if (isSubagent(shown.head.key) || (await openingOf(shown))?.isEmpty) return true
      return markInMetadata.has(shown.source) && (await subagents.of(shown)) === true
    },
    release() {
      openings.clear()
      subagents.clear()
    },
  }
}
