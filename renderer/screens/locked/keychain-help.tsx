import type { KeychainProblem } from '../../../node-core/contract/desktop/shell-keys.ts'
import { useText } from '../../app/language/language.tsx'

/** Explains a system keychain problem and its fix. */
export function KeychainHelp({ trouble }: { trouble: KeychainProblem }) {
  const text = useText()
  return <div>{text(`locked.trouble.${trouble}`)}</div>
}
