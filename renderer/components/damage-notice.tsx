import { Link } from 'wouter'
import { useText } from '../app/language/language.tsx'
import { useProblems } from '../queries/problems.ts'

/** Says that searching and syncing leave out damaged data, and leads to the list of it. */
export function DamageNotice() {
  const text = useText()
  return useProblems()?.some(({ kind }) => kind === 'damage') && <Link href="/settings/status">{text('damage.left-out')}</Link>
}
