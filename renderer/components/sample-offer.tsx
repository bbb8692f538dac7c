import { useText } from '../app/language/language.tsx'
import { useSample } from '../queries/library/sample.ts'
import { Button } from './button.tsx'
import { ErrorNotice } from './notice.tsx'
import css from './sample-offer.module.css'

/** Offers to add the sample data, or to remove it if present. */
export function SampleOffer({ offer = true }: { offer?: boolean }) {
  const text = useText()
  const { run, busy, error, add, remove } = useSample()
  if (!run && !offer) return null
  return (
    <div className={css.offer} data-plain={!offer || undefined}>
      <ErrorNotice error={error} />
      <p>{text(run ? 'imports.sample.here' : 'imports.sample.offer')}</p>
      {run ? (
        <Button kind="quiet" disabled={busy} onClick={remove}>
          {text('imports.sample.remove')}
        </Button>
      ) : (
        <Button kind="quiet" disabled={busy} onClick={add}>
          {text('imports.sample.add')}
        </Button>
      )}
    </div>
  )
}
