/** The files of a message that is being written. Each is checked when it is attached, so the sender knows what it reveals. */

import { X } from 'lucide-react'
import { useRef, useState } from 'react'
import { useIntl } from 'react-intl'
import { chatLimits, chats } from '../../../node-core/contract/api/social/chats.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { errorText, InputError } from '../../components/errors.ts'
import { formatBytes } from '../../components/format/bytes.ts'
import { Checkbox } from '../../components/forms/fields.tsx'
import { ErrorNotice } from '../../components/notice.tsx'
import { fileNote } from '../../components/social/sharing/file-notes.ts'
import social from '../../components/social/social.module.css'
import type { DraftFile } from '../../queries/message-draft.ts'
import { useWrite } from '../../queries/write.ts'
import { useNewKey } from '../../queries/writes.ts'

const needsTick = ({ stored: { check } }: DraftFile): boolean => check.status === 'unchecked' || check.secrets.length > 0

/** The files as `chats.send` takes them. */
export const toSend = (files: readonly DraftFile[] = []) =>
  files.map(({ name, type, stored }) => ({
    blob: stored.blob,
    name,
    mime: stored.mime.startsWith('image/') ? stored.mime : type || stored.mime,
  }))

/** `files` are in the draft. A file joins them once the node has it, even if the user has left. */
export function useAttachments(
  files: readonly DraftFile[],
  setFiles: (next: (current: readonly DraftFile[]) => DraftFile[]) => void,
) {
  const newKey = useNewKey()
  const text = useText()
  const intl = useIntl()
  const { upload } = useClient()
  const [uploading, setUploading] = useState<{ id: string; name: string }[]>([])
  const removed = useRef(new Set<string>())
  const add = useWrite(
    async (_, { taken, left }: { taken: { id: string; name: string; file: File }[]; left: File[] }) => {
      const reasons =
        left.length > 0
          ? [text('chat.file.too-many', { limit: chatLimits.files, names: intl.formatList(left.map(({ name }) => name)) })]
          : []
      for (const { id, name, file } of taken) {
        try {
          if (file.size > chatLimits.fileBytes)
            throw new InputError(text('chat.file.too-large', { name, size: formatBytes(chatLimits.fileBytes, intl) }))
          const stored = await upload(chats['chats.upload'], {}, file)
          if (!removed.current.delete(id)) setFiles((current) => [...current, { id, name, type: file.type, stored }])
        } catch (error) {
          if (isVivimError(error, 'unsupported-media-type')) reasons.push(text('redaction.file.damaged', { name }))
          else reasons.push(error instanceof InputError ? error.message : `${name}: ${errorText(error, text)}`)
        }
        setUploading((current) => current.filter((one) => one.id !== id))
      }
      if (reasons.length > 0) throw new InputError(reasons.join(' '))
    },
    { reload: false },
  )
  return {
    files,
    uploading,
    error: add.error,
    forgetError: add.reset,
    isReady: uploading.length === 0 && files.every((one) => one.isTicked || !needsTick(one)),
    tick: (id: string, isTicked: boolean) =>
      setFiles((current) => current.map((one) => (one.id === id ? { ...one, isTicked } : one))),
    remove(id: string): void {
      if (uploading.some((one) => one.id === id)) removed.current.add(id)
      setUploading((current) => current.filter((one) => one.id !== id))
      setFiles((current) => current.filter((one) => one.id !== id))
    },
    attach([...added]: Iterable<File>): void {
      if (added.length === 0) return
      const room = Math.max(0, chatLimits.files - files.length - uploading.length)
      const taken = added.slice(0, room).map((file) => ({ id: newKey(), name: file.name.slice(-200), file }))
      setUploading((current) => [...current, ...taken])
      void add.run({ taken, left: added.slice(room) })
    },
  }
}

export function Attachments({
  attachments: { files, uploading, error, tick, remove },
}: {
  attachments: ReturnType<typeof useAttachments>
}) {
  const text = useText()
  function noteOf({ stored: { check } }: DraftFile): string {
    return check.secrets.length > 0
      ? text('redaction.file.secrets', { text: `${check.secrets.join('…, ')}…` })
      : fileNote(check, text)
  }
  const row = ({ id, name }: { id: string; name: string }, file?: DraftFile) => (
    <div key={id} className={social.row}>
      <span className={social.badge}>
        <bdi>{name}</bdi>
        <IconButton label={text('chat.detach', { name })} onClick={() => remove(id)}>
          <X size={16} aria-hidden />
        </IconButton>
      </span>
      <span className={social.soft} role="status">
        {file ? noteOf(file) : text('redaction.file.checking')} {/\.hei[cf]$/i.test(name) && text('chat.file.download')}
      </span>
      {file && needsTick(file) && (
        <Checkbox
          label={text('redaction.file.send', { name })}
          checked={file.isTicked ?? false}
          onChange={({ target }) => tick(id, target.checked)}
        />
      )}
    </div>
  )
  const waiting = uploading.filter(({ id }) => !files.some((one) => one.id === id))
  return (
    <>
      <ErrorNotice error={error} />
      {[...files.map((file) => row(file, file)), ...waiting.map((one) => row(one))]}
    </>
  )
}
