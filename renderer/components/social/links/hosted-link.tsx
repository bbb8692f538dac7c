/** A share's upload on a link host: its state, and the button that makes one. */

import { useState } from 'react'
import { useIntl } from 'react-intl'
import type { Share } from '../../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import { useText } from '../../../app/language/language.tsx'
import { useSuggestion } from '../../../queries/host-suggestion.ts'
import { useWrite } from '../../../queries/write.ts'
import { Button } from '../../button.tsx'
import { copyText } from '../../copy-text.ts'
import { ErrorSubject } from '../../errors.ts'
import { ErrorNotice } from '../../notice.tsx'
import { Progress } from '../../progress.tsx'
import css from '../social.module.css'
import { ChosenHost, nameOfHost, SuggestedHost, useLinkHost } from './host-choice.tsx'
import { usePageLanguage } from './page-language.ts'

/** The lifetime is the one that the host has confirmed. */
export function HostedFacts({ share: { hostedLink, guestReplies } }: { share: Share }) {
  const text = useText()
  const { formatDate } = useIntl()
  if (hostedLink?.state !== 'live') return null
  const { expires, replies, files, invite } = hostedLink
  const host = nameOfHost(hostedLink.host)
  const date = expires === null ? '' : formatDate(expires, { dateStyle: 'medium', timeStyle: 'short' })
  const sentences = [
    text(expires === null ? 'links.kept' : 'links.kept.until', { host, date }),
    guestReplies && !replies && text('links.host.no-replies'),
    !files && text('links.without-files'),
    invite && text('links.with-invite'),
  ]
  return <p className={css.soft}>{sentences.filter(Boolean).join(' ')}</p>
}

export function Uploading({ host }: { host: string }) {
  const label = useText()('links.uploading', { host })
  return (
    <>
      <p role="status">{label}</p>
      <Progress label={label} part={undefined} />
    </>
  )
}

export interface MakeProps {
  share: Share
  /** An invite to include in the link. */
  invite?: string | undefined
  failure?: unknown
  failedAt?: string | undefined
  /** If given, a new link is copied to the clipboard, and then this is called. */
  copied?: (() => void) | undefined
}

const isHostFault = (error: unknown): boolean => isVivimError(error) && error.code.startsWith('link-host-')

/** `failure` is the error of an upload that the dialog has already tried. If the host was at fault, another is suggested. */
export function MakeLink({ share, invite, failure, failedAt, copied }: MakeProps) {
  const text = useText()
  const host = useLinkHost()
  const language = usePageLanguage()
  const { run, error, isPending, isDone } = useWrite(
    async (call, { url, files }: { url: string; files: boolean }) => {
      if (url !== host?.url) await call(webLinks['web-links.set-host'], { url })
      return await call(webLinks['web-links.upload'], { share: share.id, host: url, invite, language, files })
    },
    { done: async ({ link }) => copied && link && (await copyText(link)) && copied() },
  )
  const [hadFiles, setHadFiles] = useState(true)
  // A host that was tried is not suggested again.
  const [tried, setTried] = useState(failedAt ? [failedAt] : [])
  const problem = isPending || isDone ? undefined : (error ?? failure)
  const hasFailed = Boolean(problem) && host?.url === tried.at(-1)
  const needsHost = !isPending && (!host || (hasFailed && isHostFault(problem)))
  const suggestion = useSuggestion(needsHost, tried)
  const isSuggesting = needsHost && (Boolean(host) || suggestion.isAsked)
  const { state, hostedLink, reachable, policy } = share
  if (host === undefined || policy.maxViews || (!host && reachable && !hostedLink)) return null
  if (state !== 'active') return <p className={css.soft}>{text('links.waiting')}</p>
  if (isPending) return <Uploading host={nameOfHost(tried.at(-1) ?? '')} />
  function upload(url: string, files: boolean): void {
    setHadFiles(files)
    setTried([...tried.filter((one) => one !== url), url])
    void run({ url, files })
  }
  // A host's refusal does not say whether the size was the cause.
  const mayShrink = hadFiles && Boolean(share.hasFiles) && isVivimError(problem, 'link-too-large', 'link-host-refused')
  const next = suggestion.host?.url
  return (
    <section className={css.stack}>
      {hostedLink && hostedLink.state !== 'live' && (
        <p role="status">{text(`links.state.${hostedLink.state}`, { host: nameOfHost(hostedLink.host) })}</p>
      )}
      <ErrorSubject value={undefined}>{Boolean(problem) && <ErrorNotice error={problem} />}</ErrorSubject>
      {isSuggesting && <SuggestedHost suggestion={suggestion} />}
      <div className={css.row}>
        {next && (
          <Button kind="primary" onClick={() => upload(next, true)}>
            {text(copied ? 'links.copy.at' : 'links.upload', { host: nameOfHost(next) })}
          </Button>
        )}
        {host && (
          <Button onClick={() => upload(host.url, true)}>
            {text(hasFailed ? 'links.again' : 'links.upload', { host: nameOfHost(host.url) })}
          </Button>
        )}
        {host && mayShrink && <Button onClick={() => upload(host.url, false)}>{text('links.upload.without-files')}</Button>}
        {!host && !isSuggesting && <Button onClick={suggestion.ask}>{text('links.host.offer')}</Button>}
      </div>
      {host && !isSuggesting && <ChosenHost host={host} />}
    </section>
  )
}
