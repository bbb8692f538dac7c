/** The files of a message that is being written. Each is checked when it is attached, so the sender knows what it reveals. */
import { X } from 'lucide-react'
import { useRef, useState } from 'react'
import { chatLimits, chats } from '../../../node-core/contract/api/social/chats.ts'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { IconButton } from '../../components/button.tsx'
import { ErrorNotice, Notice } from '../../components/notice.tsx'
import { Checkbox } from '../../components/social/controls.tsx'
import { fileNote } from '../../components/social/file-notes.ts'
import social from '../../components/social/social.module.css'

export interface Attachment {
  key: number
  name: string
  type: string
  stored?: Output<(typeof chats)['chats.upload']>
  isTicked?: boolean
}

const needsTick = ({ stored }: Attachment): boolean =>
  !!stored && (stored.check.status === 'unchecked' || stored.check.secrets.length > 0)

/** The files as `chats.send` takes them. */
export const toSend = (files: readonly Attachment[]) =>
  files.flatMap(({ name, type, stored }) =>
    stored ? { blob: stored.blob, name, mime: stored.mime.startsWith('image/') ? stored.mime : type || stored.mime } : [],
  )

export function useAttachments() {
  const { upload } = useClient()
  const [files, setFiles] = useState<Attachment[]>([])
  const [refused, setRefused] = useState<{ key: number; name: string; error: Error }[]>([])
  const keys = useRef(0)
  const change = (key: number, changes: Partial<Attachment>): void =>
    setFiles((current) => current.map((one) => (one.key === key ? { ...one, ...changes } : one)))
  const remove = (key: number): void => setFiles((current) => current.filter((one) => one.key !== key))
  async function store(key: number, file: File): Promise<void> {
    if (file.size > chatLimits.fileBytes) throw new VivimError('too-large', 'An attachment can be at most 32 MiB.')
    change(key, { stored: await upload(chats['chats.upload'], {}, file) })
  }
  return {
    files,
    refused,
    change,
    remove,
    isReady: files.every((one) => one.stored && (one.isTicked || !needsTick(one))),
    attach(added: Iterable<File>): void {
      for (const file of [...added].slice(0, Math.max(0, chatLimits.files - files.length))) {
        const [key, name] = [keys.current++, file.name.slice(-200)]
        setRefused([])
        setFiles((current) => [...current, { key, name, type: file.type }])
        store(key, file).catch((error: Error) => {
          remove(key)
          setRefused((current) => [...current, { key, name, error }])
        })
      }
    },
    clear(): void {
      setFiles([])
      setRefused([])
    },
    /** Puts back the files of a message that could not be sent. */
    restore: (unsent: readonly Attachment[]): void => setFiles((current) => [...unsent, ...current]),
  }
}

export function Attachments({
  attachments: { files, refused, change, remove },
}: {
  attachments: ReturnType<typeof useAttachments>
}) {
  const text = useText()
  function noteOf({ stored }: Attachment): string {
    if (!stored) return text('redaction.file.checking')
    const { secrets } = stored.check
    return secrets.length > 0 ? text('redaction.file.secrets', { text: `${secrets.join('…, ')}…` }) : fileNote(stored.check, text)
  }
  return (
    <>
      {refused.map(({ key, name, error }) =>
        isVivimError(error, 'unsupported-media-type') ? (
          <Notice key={key} kind="danger">
            {text('redaction.file.damaged', { name })}
          </Notice>
        ) : (
          <ErrorNotice key={key} error={error} />
        ),
      )}
      {files.map((file) => (
        <div key={file.key} className={social.row}>
          <span className={social.badge}>
            <bdi>{file.name}</bdi>
            <IconButton label={text('chat.detach', { name: file.name })} onClick={() => remove(file.key)}>
              <X size={16} aria-hidden />
            </IconButton>
          </span>
          <span className={social.soft} role="status">
            {noteOf(file)}
          </span>
          {needsTick(file) && (
            <Checkbox
              label={text('redaction.file.send', { name: file.name })}
              checked={file.isTicked ?? false}
              onChange={({ target }) => change(file.key, { isTicked: target.checked })}
            />
          )}
        </div>
      ))}
    </>
  )
}
