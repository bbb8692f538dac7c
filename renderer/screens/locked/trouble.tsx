import type { KeychainTrouble } from '../../../node-core/contract/shell-keys.ts'
import { useText } from '../../app/language.tsx'

/** Explains a system keychain problem and its fix. */
export function Trouble({ trouble }: { trouble: KeychainTrouble }) {
  const text = useText()
  return <div>{text(`locked.trouble.${trouble}`)}</div>
}
