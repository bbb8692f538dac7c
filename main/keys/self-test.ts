/** The app's own process holds the keychain for the node, so the self-test tries it there too. */
export { checkOsKeychain } from '../../node-core/adapters/keychain-os/self-test.ts'
