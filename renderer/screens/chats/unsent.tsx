/** A message leaves the field at once, so that the next can be typed. Its draft keeps it until the node has it. */
import { useQueryClient } from '@tanstack/react-query'
import { Pencil } from 'lucide-react'
import { useState } from 'react'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useText } from '../../app/language/language.tsx'
import { useSlow } from '../../app/use-slow.ts'
import { Button, IconButton } from '../../components/button.tsx'
import { InputError } from '../../components/errors.ts'
import { ErrorNotice } from '../../components/notice.tsx'
import { showSentMessage } from '../../queries/chats.ts'
import { type DraftContent, isBlank, type useMessageDraft } from '../../queries/message-draft.ts'
import { useWrite } from '../../queries/write.ts'
import { useNewKey } from '../../queries/writes.ts'
import { toSend } from './attachments.tsx'
import css from './chats.module.css'

type Drafting = ReturnType<typeof useMessageDraft>

const without = (all: readonly DraftContent[] = [], { key }: DraftContent): DraftContent[] => all.filter((one) => one.key !== key)

export function useSend(chat: string, { draft, update }: Drafting, sent: () => void) {
  const newKey = useNewKey()
  const text = useText()
  const queries = useQueryClient()
  const [pending, setPending] = useState<readonly string[]>([])
  const write = useWrite(
    (call, { key, text: words, files, replyTo }: DraftContent) =>
      call(chats['chats.send'], { chat, key, text: words.trim(), files: toSend(files), replyTo }).catch((error: unknown) => {
        throw isVivimError(error, 'blob-not-found') ? new InputError(text('chat.file.gone')) : error
      }),
    {
      queue: `chat ${chat}`,
      reload: false,
      answered(message, given) {
        showSentMessage(queries, message)
        update((current) => ({ ...current, unsent: without(current.unsent, given) }))
      },
      done: sent,
      // Joining it to what was typed since would make it another message, which could arrive twice.
      failed: (_, given) =>
        update((current) => (isBlank(current) ? { ...given, unsent: without(current.unsent, given) } : current)),
    },
  )
  async function run(message: DraftContent): Promise<void> {
    setPending((keys) => [...keys, message.key])
    await write.run(message)
    setPending((keys) => keys.filter((key) => key !== message.key))
  }
  return {
    write,
    pending,
    unsent: draft.unsent ?? [],
    again: run,
    send(): void {
      const { unsent: _, ...content } = draft
      const message = { ...content, key: content.key || newKey() }
      update((current) => ({ key: '', text: '', unsent: [...without(current.unsent, message), message] }))
      void run(message)
    },
    takeBack: (message: DraftContent): void =>
      update((current) => ({
        key: isBlank(current) ? message.key : newKey(),
        text: [message.text, current.text].filter(Boolean).join('\n'),
        replyTo: current.replyTo ?? message.replyTo,
        files: [...(message.files ?? []), ...(current.files ?? [])],
        unsent: without(current.unsent, message),
      })),
  }
}

export function Unsent({ sending: { write, pending, unsent, again, takeBack } }: { sending: ReturnType<typeof useSend> }) {
  const text = useText()
  const isSlow = useSlow(write.isPending)
  return (
    <>
      <ErrorNotice error={write.error} />
      {unsent.map((message) => {
        const isPending = pending.includes(message.key)
        if (isPending && !isSlow) return null
        return (
          <div key={message.key} className={css.context}>
            <p className={css.names} role="status">
              <b>{text(isPending ? 'chat.unsent.sending' : 'chat.unsent')}</b>
              <span dir="auto">{message.text || message.files?.[0]?.name}</span>
            </p>
            {!isPending && (
              <>
                <Button kind="quiet" onClick={() => void again(message)}>
                  {text('chat.unsent.again')}
                </Button>
                <IconButton label={text('chat.unsent.edit')} onClick={() => takeBack(message)}>
                  <Pencil size={16} aria-hidden />
                </IconButton>
              </>
            )}
          </div>
        )
      })}
    </>
  )
}
