import { Link } from 'wouter'
import { useText } from '../app/language/language.tsx'
import { useProblems } from '../queries/problems.ts'

/** A warning that search and sync skip damaged data, with a link to the list of damage. */
export function DamageNotice() {
  const text = useText()
  return useProblems()?.some(({ kind }) => kind === 'damage') && <Link href="/settings/status">{text('damage.left-out')}</Link>
}
