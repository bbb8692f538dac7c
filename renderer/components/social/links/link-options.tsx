/** The share dialog's part for a link: where it is kept, and whether readers may reply. */

import { useIntl } from 'react-intl'
import type { z } from 'zod'
import type { PolicyInput, Share } from '../../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { MINUTE } from '../../../../node-core/contract/durations.ts'
import { latestEnd } from '../../../../node-core/contract/social/links/lifetime.ts'
import { useNow } from '../../../app/clock.tsx'
import { useText } from '../../../app/language/language.tsx'
import type { Client } from '../../../client.ts'
import { useSuggestion } from '../../../queries/host-suggestion.ts'
import { useRole } from '../../../queries/hosting.ts'
import { useTunnel, useWebAddress } from '../../../queries/web-address.ts'
import { Disclosure } from '../../forms/disclosure.tsx'
import { Checkbox } from '../../forms/fields.tsx'
import { Notice } from '../../notice.tsx'
import { GetAddress, NeedsAddress } from '../sharing/share-link.tsx'
import { ChosenHost, HostChooser, nameOfHost, SuggestedHost, useLinkHost } from './host-choice.tsx'
import { usePageLanguage } from './page-language.ts'

/** A link that lasts this part of the time until its share expires needs no warning. */
const NEARLY_ALL = 0.95

/** What became of a new link, for the dialog's last step. */
export interface LinkOutcome {
  /** The host that has yet to answer the upload. */
  uploadingTo?: string | undefined
  isCopied?: boolean
  /** Why the upload failed, and at which host. The share itself was saved. */
  error?: unknown
  failedAt?: string | undefined
}

export type LinkUpload = z.input<(typeof webLinks)['web-links.upload']['input']>

interface Choices {
  policy: PolicyInput
  hasInvite: boolean
  isFollowed: boolean
  /** The share that is edited. */
  share: Share | undefined
}
export type LinkPlan = ReturnType<typeof useLinkPlan>

export function useLinkPlan({ policy, hasInvite, isFollowed, share }: Choices) {
  const isWanted = Boolean(policy.link) || hasInvite
  const chosen = useLinkHost(isWanted)
  const address = useWebAddress(isWanted)?.state
  const hasAddress = address === 'ready'
  const language = usePageLanguage()
  // A link that people already have stays where it is.
  const isNew = !share?.policy.link || share.state === 'draft'
  const hosted = isNew ? undefined : share.hostedLink
  const now = useNow(MINUTE)
  const fitsHost = !policy.maxViews && !isFollowed && (policy.starts ?? 0) <= now
  const needsHost = isNew && Boolean(policy.link) && chosen === null && address !== undefined && !hasAddress
  const suggestion = useSuggestion(needsHost && fitsHost)
  const host = chosen === null ? (suggestion.host ?? null) : chosen
  const wantsHost = isWanted && (isNew ? Boolean(host) || needsHost : hosted?.state === 'live')
  const isRuledOut = wantsHost && !fitsHost
  const usesHost = wantsHost && fitsHost && (!isNew || Boolean(host))
  const hostUrl = usesHost ? (hosted?.host ?? host?.url) : undefined
  const opens = usesHost || (isNew ? hasAddress : !isRuledOut)
  const { expires } = policy
  const lifetime = expires ? host?.lifetimes?.findLast((ms) => now + ms <= latestEnd(expires, now)) : undefined
  const isTooShort = usesHost && Boolean(expires && host?.lifetimes) && lifetime === undefined
  // The lifetime of an existing upload was settled when it was made.
  const isUploaded = !isNew && expires === share.policy.expires
  return {
    isWanted,
    isNew,
    host,
    hosted,
    hasAddress,
    isRuledOut,
    usesHost,
    /** Present while the user has chosen no host. Pressing the dialog's button, which names the host, agrees to it. */
    suggestion: needsHost && fitsHost ? suggestion : undefined,
    /** True if only a host can serve the link, which rules out a later start, a view limit and following. */
    isOnlyOnHost: Boolean(policy.link) && wantsHost && !(isNew && hasAddress),
    /** False if the share's policy rules out guests' replies. */
    mayReply: !policy.maxViews && policy.permissions?.comment !== false,
    /** Present if the host has no lifetime that lasts until the expiry. `until` is the earlier end, if that is known. */
    shorter:
      usesHost && host && expires && !isUploaded && (lifetime ?? 0) < (expires - now) * NEARLY_ALL
        ? { host: nameOfHost(host.url), isTooShort, until: lifetime && now + lifetime }
        : undefined,
    hostName: hostUrl && nameOfHost(hostUrl),
    isBlocked: (isWanted && host === undefined) || (Boolean(policy.link) && !opens) || (isTooShort && !isUploaded),
    /** Whether the dialog's button ends with a link on the clipboard. */
    copies: isNew && (usesHost || (Boolean(policy.link) && !hasInvite)),
    async agree(call: Client['call']): Promise<void> {
      if (suggestion.host) await call(webLinks['web-links.set-host'], { url: suggestion.host.url })
    },
    /** The upload that a saved share needs. Nothing is uploaded before consent or the start time. */
    uploadOf: (saved: Share, invite: string | undefined): LinkUpload | undefined =>
      usesHost && saved.state === 'active' && saved.hostedLink?.state !== 'live'
        ? { share: saved.id, invite, language, host: hostUrl, files: hosted?.files }
        : undefined,
  }
}

interface Props {
  plan: LinkPlan
  /** Whether “Anyone with the link” is chosen, and not only “Someone new”. */
  isLink: boolean
  replies: boolean
  setReplies(replies: boolean): void
}

export function LinkOptions({ plan, isLink, replies, setReplies }: Props) {
  const text = useText()
  const { isWanted, isNew, host, hosted, hasAddress, isRuledOut, usesHost, suggestion } = plan
  const tunnel = useTunnel(useRole().data?.role === 'operator' && isWanted && hasAddress)
  if (!isWanted || host === undefined) return null
  // An address that comes from a tunnel closes with this computer.
  const mayWantHost = isNew && !host && (!isLink || Boolean(tunnel?.url))
  return (
    <>
      {suggestion && (
        <SuggestedHost suggestion={suggestion}>
          <GetAddress />
        </SuggestedHost>
      )}
      {mayWantHost && (
        <Disclosure title={text('links.host.offer')}>
          <HostChooser />
        </Disclosure>
      )}
      {isLink && (isNew ? isRuledOut : !hosted) && <NeedsAddress kind="link" />}
      {isRuledOut && (
        <Notice kind="warning">
          <p role="status">{text('links.ruled-out')}</p>
        </Notice>
      )}
      {usesHost && isNew && host && !suggestion && <ChosenHost host={host} />}
      {plan.shorter && <ShorterLifetime {...plan.shorter} />}
      {usesHost && !isNew && <NewLinkNotice />}
      {(isLink || usesHost) && plan.mayReply && !(usesHost && isNew && !host?.replies) && (
        <Checkbox label={text('links.replies.allow')} checked={replies} onChange={({ target }) => setReplies(target.checked)} />
      )}
    </>
  )
}

function ShorterLifetime({ host, isTooShort, until }: NonNullable<LinkPlan['shorter']>) {
  const text = useText()
  const { formatDate } = useIntl()
  return (
    <Notice kind="warning">
      <p role="status">
        {until
          ? text('links.lifetime.shorter', { host, date: formatDate(until, { dateStyle: 'medium', timeStyle: 'short' }) })
          : text(isTooShort ? 'links.lifetime.none' : 'links.lifetime.unknown', { host })}
      </p>
    </Notice>
  )
}

const NewLinkNotice = () => (
  <Notice kind="warning">
    <p>{useText()('links.changed')}</p>
  </Notice>
)
