/** Handlers for `contract/api/auth.ts`. */
import type { KeyObject } from 'node:crypto'
import type { auth } from '../../contract/api/auth.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { signFor } from '../../crypto/signing.ts'
import { deviceProofBytes } from './device-proofs.ts'
import type { SignIns } from './sign-ins.ts'

export interface SessionHandlerDeps {
  readonly sessions: SignIns
  /** The node's own DID. */
  readonly instance: Did
  /** This node's device and signing key for an account. */
  readonly hostOf: (account: Did) => { readonly device: Did; readonly deviceKey: KeyObject }
}

export function sessionHandlers({ sessions, instance, hostOf }: SessionHandlerDeps): Handlers<typeof auth> {
  return {
    'auth.link': ({ secret, publicKey, name }) => sessions.redeemLink(secret, publicKey, name),
    async 'auth.challenge'({ did }) {
      const { challenge, expires } = sessions.deviceChallenge(did)
      return { challenge, expiresAt: expires, audience: instance }
    },
    async 'auth.session'({ did, first, ...proof }) {
      const token = await sessions.signInDevice({ account: did, ...proof }, first)
      const { device, deviceKey } = hostOf(did)
      const signature = signFor('host', deviceProofBytes(proof.challenge, instance, did), deviceKey)
      return { ...token, host: { device, signature: Buffer.from(signature).toString('base64url') } }
    },
    'auth.refresh': ({ refreshToken }) => sessions.refreshDevice(refreshToken),
    async 'auth.renew-challenge'({ session }) {
      const { challenge, expires } = sessions.challenge(session)
      return { challenge, audience: instance, expiresAt: expires }
    },
    'auth.renew': ({ session, challenge, signature }) => sessions.renew(session, challenge, signature),
    async 'auth.end'(_, { account, session }) {
      if (!session) throw new VivimError('bad-request', 'The local socket has no session to end.')
      await sessions.end(account, session)
      return {}
    },
    async 'sessions.list'(_, { account, session: current }) {
      const items = sessions.list(account).map(({ id, name, device, created, used, expires, capabilities }) => ({
        id,
        name,
        ...(device ? { device: device.did } : {}),
        created,
        lastUsed: used,
        expires,
        capabilities: [...capabilities],
        current: id === current,
      }))
      return { items }
    },
    async 'sessions.end'({ session }, { account }) {
      await sessions.end(account, session)
      return {}
    },
    async 'sessions.end-all'(_, { account }) {
      await sessions.endAccount(account)
      return {}
    },
    async 'links.create'({ capabilities, proof }, { account, caller, capabilities: own }) {
      if (proof && caller !== 'local') throw new VivimError('forbidden', 'Only the command line can create such a link.')
      if (capabilities.some((one) => !own.includes(one)))
        throw new VivimError('forbidden', 'A link cannot grant more than you have.')
      const { link, expires } = sessions.createLink(account, capabilities, proof)
      return { link, expiresAt: expires }
    },
  }
}
