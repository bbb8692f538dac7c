import type { Share } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { useStatus } from '../../queries/status.ts'
import { CopyButton } from '../copy-button.tsx'
import { Field } from './controls.tsx'
import { ShareAsFile } from './share-file.tsx'
import css from './social.module.css'

/** A share's secret link or public page, if it has one. */
export function ShareLink({ share }: { share: Share }) {
  const text = useText()
  const address = useStatus().data?.address ?? ''
  const target = share.link ?? share.url
  const asFile = <ShareAsFile share={share.id} />
  if (!target)
    return (
      share.policy.public &&
      share.state === 'active' && (
        <div className={css.row}>
          {asFile}
          <span className={css.soft}>{text('file.instead')}</span>
        </div>
      )
    )
  const local = target.startsWith('/')
  const link = local ? address + target : target
  return (
    <>
      <Field label={text('social.audience.link')} readOnly value={link} onFocus={(event) => event.target.select()} />
      <div className={css.row}>
        <CopyButton content={link} wide />
        {(local || /^https?:\/\/(?:127\.|localhost\b|\[::1\])/.test(link)) && asFile}
        {local && <span className={css.soft}>{text('social.share.local')}</span>}
      </div>
    </>
  )
}
