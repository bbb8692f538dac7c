import type { Share } from '../../../node-core/contract/api/shares.ts'
import { useText } from '../../app/language.tsx'
import { useStatus } from '../../queries/status.ts'
import { CopyButton } from '../copy-button.tsx'
import { Field } from './controls.tsx'
import css from './social.module.css'

/** A share's secret link or public page, if it has one. */
export function ShareLink({ share }: { share: Share }) {
  const text = useText()
  const address = useStatus().data?.address ?? ''
  const target = share.link ?? share.url
  if (!target) return null
  const local = target.startsWith('/')
  const link = local ? address + target : target
  return (
    <>
      <Field label={text('social.audience.link')} readOnly value={link} onFocus={(event) => event.target.select()} />
      <div className={css.row}>
        <CopyButton content={link} wide />
        {local && <span className={css.soft}>{text('social.share.local')}</span>}
      </div>
    </>
  )
}
