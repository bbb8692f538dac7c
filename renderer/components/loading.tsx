import { useText } from '../app/language/language.tsx'
import css from './loading.module.css'

/** A loading indicator that appears after a short delay. */
export function Loading() {
  const text = useText()
  return (
    <p className={css.loading} role="status">
      {text('app.loading')}
    </p>
  )
}
