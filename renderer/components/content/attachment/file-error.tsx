import { useIntl } from 'react-intl'
import { isVivimError } from '../../../../node-core/contract/errors.ts'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button } from '../../button.tsx'
import { DotSeparated } from '../../dotted.tsx'
import { useShownError } from '../../errors.ts'
import { formatBytes } from '../../format/bytes.ts'
import { ErrorNotice, Notice } from '../../notice.tsx'
import css from './attachment.module.css'

/** Explains why an attachment is unavailable. A file that is still syncing is not an error. */
export function FileError(props: { file: NonNullable<Unit['file']>; name: string; error: unknown; again: () => void }) {
  const { file, name, error, again } = props
  const text = useText()
  const intl = useIntl()
  useShownError(error)
  if (!isVivimError(error, 'blob-awaited')) return <ErrorNotice error={error} again={again} />
  const facts = [file.mime, file.size !== undefined && formatBytes(file.size, intl)]
  return (
    <Notice>
      <p>{text('content.file.awaited', { name: name || text('content.file') })}</p>
      <p className={css.facts}>
        <DotSeparated facts={facts} />
      </p>
      <div>
        <Button kind="quiet" onClick={again}>
          {text('app.again')}
        </Button>
      </div>
    </Notice>
  )
}
