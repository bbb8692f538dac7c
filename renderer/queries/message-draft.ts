/** The draft of a message or a reply, with all that belongs to it. It holds positions and ids, and no copy of other text. */
import { useMemo } from 'react'
import { z } from 'zod'
import { chats } from '../../node-core/contract/api/social/chats.ts'
import { joinLines, useSavedDraft } from './drafts.ts'
import { useNewKey } from './writes.ts'

const draftFile = z.object({
  id: z.string(),
  name: z.string(),
  type: z.string(),
  stored: chats['chats.upload'].output,
  isTicked: z.boolean().optional(),
})
export type DraftFile = z.output<typeof draftFile>

const content = z.object({
  /** Makes a retry safe, also after a reload. Each change replaces it. */
  key: z.string(),
  text: z.string(),
  replyTo: z.string().optional(),
  files: z.array(draftFile).optional(),
  /** Where the passage is, with its checksum. Without a position, it was not found in the post. */
  passage: z.object({ unit: z.int(), start: z.int(), length: z.int(), checksum: z.int() }).partial().optional(),
})
export type DraftContent = z.output<typeof content>

const messageDraft = content.extend({
  /** Messages that have left the field, until the node has them. */
  unsent: z.array(content).optional(),
})
type MessageDraft = z.output<typeof messageDraft>

/** A text that is no such draft was stored by an earlier release, which kept only the words. */
function parse(text: string): MessageDraft {
  try {
    return messageDraft.parse(JSON.parse(text))
  } catch {
    return { key: '', text }
  }
}

export const isBlank = ({ text, replyTo, files, passage }: DraftContent): boolean =>
  !text && !replyTo && !files?.length && !passage

function join(storedText: string, typedText: string): string {
  const [stored, typed] = [parse(storedText), parse(typedText)]
  const unsent = [...(stored.unsent ?? []), ...(typed.unsent ?? [])]
  const files = [...(stored.files ?? []), ...(typed.files ?? [])]
  const joined = isBlank(typed) ? stored : { ...stored, ...typed, text: joinLines(stored.text, typed.text), files }
  return JSON.stringify({ ...joined, unsent })
}

export function useMessageDraft(place: string) {
  const newKey = useNewKey()
  const [stored = '', write] = useSavedDraft(place, join)
  const actions = useMemo(() => {
    function update(next: (current: MessageDraft) => MessageDraft): void {
      write((text) => {
        const draft = next(parse(text))
        return isBlank(draft) && !draft.unsent?.length ? '' : JSON.stringify(draft)
      })
    }
    /** Changes the content, which makes it another message. */
    function change(changes: Partial<DraftContent> | ((current: DraftContent) => Partial<DraftContent>)): void {
      update((draft) => ({ ...draft, ...(typeof changes === 'function' ? changes(draft) : changes), key: newKey() }))
    }
    return { update, change }
  }, [write, newKey])
  return { draft: useMemo(() => parse(stored), [stored]), ...actions }
}
