import { useText } from '../../app/language/language.tsx'
import css from '../../components/overlays/toasts.module.css'

/** A notice that the node is slow to start. */
export function Opening({ late }: { late: boolean }) {
  const text = useText()
  return (
    <div className={css.toasts} role="status">
      {late && (
        <div className={css.toast}>
          <p>
            {text('locked.opening')} {text('locked.opening.text')}
          </p>
        </div>
      )}
    </div>
  )
}
