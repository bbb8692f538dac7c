/** The people and personal details in a preview, with one tick for each and one button for all. */
import { useEffect, useRef } from 'react'
import { type Redaction, type ShareSource, shares } from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import { useSnapshot, useWrite } from '../../queries/api.ts'
import { usePendingValue } from '../../queries/pending-value.ts'
import { Button } from '../button.tsx'
import { ErrorNotice, Notice } from '../notice.tsx'
import { Checkbox } from './controls.tsx'
import own from './personal-finds.module.css'
import css from './social.module.css'

const kinds = ['name', 'organization', 'health', 'money'] as const

interface Props {
  finds: readonly Redaction[]
  /** How many words of the second list are not hidden. */
  wordsToCheck: number
  source: ShareSource
  change(changes: ShareSource): void
  /** Scrolls the list into view, because what leaves cannot be taken back. */
  reveal: boolean
}

export function PersonalFinds({ finds, wordsToCheck, source, change, reveal }: Props) {
  const text = useText()
  const box = useRef<HTMLElement>(null)
  const { isRemembered } = useHideByDefault()
  useEffect(() => {
    if (reveal) box.current?.parentElement?.scrollIntoView({ block: 'nearest' })
  }, [reveal])
  const { accept = [], keep = [] } = source
  const hidesAll = source.hidePersonal ?? (isRemembered && finds.some(({ id, applied }) => applied && !accept.includes(id)))
  const isHidden = ({ id }: Redaction): boolean => accept.includes(id) || (hidesAll && !keep.includes(id))
  const areAllHidden = finds.every(isHidden)
  function set(ids: readonly string[], hide: boolean, hidePersonal: boolean): void {
    const others = (list: readonly string[]): string[] => list.filter((id) => !ids.includes(id))
    change({
      hidePersonal,
      accept: [...others(accept), ...(hide && !hidePersonal ? ids : [])],
      keep: [...others(keep), ...(!hide && hidePersonal ? ids : [])],
    })
  }
  const all = finds.map(({ id }) => id)
  return (
    <Notice kind={areAllHidden ? 'note' : 'warning'}>
      <section ref={box} className={own.finds} aria-label={text('redaction.personal')}>
        <p role="status">
          {text(areAllHidden ? 'redaction.personal.hidden' : 'redaction.personal.found')}
          {areAllHidden && wordsToCheck > 0 && <b> {text('redaction.other.remaining', { count: wordsToCheck })}</b>}
        </p>
        <Button onClick={() => set(all, !areAllHidden, !areAllHidden)}>
          {text(areAllHidden ? 'redaction.personal.show' : 'redaction.personal.hide')}
        </Button>
        {hidesAll && <HideByDefault label={text('redaction.personal.remember')} />}
        <div className={own.list}>
          {kinds.map((kind) => {
            const ofKind = finds.filter(({ personal }) => personal === kind)
            return (
              ofKind.length > 0 && (
                <fieldset key={kind}>
                  <legend className={css.soft}>{text(`redaction.personal.${kind}`)}</legend>
                  {ofKind.map((find) => (
                    <Checkbox
                      key={find.id}
                      label={
                        find.count > 1 ? text('redaction.personal.times', { text: find.text, count: find.count }) : find.text
                      }
                      checked={isHidden(find)}
                      onChange={({ target }) => set([find.id], target.checked, hidesAll)}
                    />
                  ))}
                </fieldset>
              )
            )
          })}
        </div>
      </section>
    </Notice>
  )
}

function useHideByDefault() {
  const stored = useSnapshot('hide-personal', shares['shares.get-words'], {})
  const write = useWrite(shares['shares.set-words'], { onSuccess: () => stored.refetch() })
  const [pending, save] = usePendingValue(write)
  return { isRemembered: Boolean((pending ?? stored.data)?.hidePersonal), save, error: write.error }
}

/** The account's setting, which new shares start from. */
export function HideByDefault({ label }: { label: string }) {
  const { isRemembered, save, error } = useHideByDefault()
  return (
    <>
      <Checkbox label={label} checked={isRemembered} onChange={({ target }) => save({ hidePersonal: target.checked })} />
      {error && <ErrorNotice error={error} />}
    </>
  )
}
