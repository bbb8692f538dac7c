/** Until a host confirms the deletion of an upload, its link may still open. */
import { useIntl } from 'react-intl'
import type { Share } from '../../../../node-core/contract/api/social/shares.ts'
import { webLinks } from '../../../../node-core/contract/api/social/web-links.ts'
import { useText } from '../../../app/language/language.tsx'
import { useRead } from '../../../queries/social.ts'
import { ActionButton } from '../../forms/action-button.tsx'
import { Notice } from '../../notice.tsx'
import css from '../social.module.css'

function Warning({ share, hosts }: { share: string; hosts: readonly string[] }) {
  const text = useText()
  const { formatList } = useIntl()
  return (
    <Notice kind="warning">
      <p role="status">{text('links.deleting', { host: formatList(hosts.map((url) => new URL(url).host)) })}</p>
      <div className={css.row}>
        <ActionButton label={text('app.again')} action={(call) => call(webLinks['web-links.check'], { share })} />
      </div>
    </Notice>
  )
}

export const AwaitedDeletion = ({ share: { id, hostedLink } }: { share: Share }) =>
  hostedLink?.deletingFrom.length ? <Warning share={id} hosts={hostedLink.deletingFrom} /> : null

/** For screens on which a revoked share no longer appears. Shows the links of `post`, or of `conversations`. */
export function AwaitedDeletions({ post, conversations = [] }: { post?: string; conversations?: readonly string[] }) {
  const items = useRead(webLinks['web-links.deleting'], {}).data?.items ?? []
  return items
    .filter((one) => one.id === post || one.conversations.some((id) => conversations.includes(id)))
    .map(({ id, hosts }) => <Warning key={id} share={id} hosts={hosts} />)
}
