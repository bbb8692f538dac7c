import { useText } from '../../../app/language/language.tsx'

/** The key store's display name. Only the key file's label is translated. */
export function useKeychainName(keychain: string): string {
  const text = useText()
  return keychain === 'passphrase file' ? text('settings.keychain.file') : keychain
}
