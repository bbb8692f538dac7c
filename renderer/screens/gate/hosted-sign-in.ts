/** Signing up, and turning the sign-in link of a hosted account into a session or a paired phone. */
import type { z } from 'zod'
import { auth } from '../../../node-core/contract/api/auth.ts'
import { devices } from '../../../node-core/contract/api/devices.ts'
import { hosting } from '../../../node-core/contract/api/hosting.ts'
import { pairings } from '../../../node-core/contract/api/pairings.ts'
import { isVivimError, VivimError } from '../../../node-core/contract/errors.ts'
import { fingerprintOf } from '../../../node-core/contract/pairing.ts'
import { browserName, isPhone } from '../../app/session/location.ts'
import type { Session } from '../../app/session/session.ts'
import { type Fetch, requestJson } from '../../client.ts'
import { makeDeviceKeys } from '../../device/key.ts'
import { awaitConfirmation, claim } from '../../device/pairing.ts'

interface SignedUp {
  link: string
}
const secretIn = (link: string): string => link.slice(link.indexOf('=') + 1)

export const signUp = (fetch: Fetch, input: z.input<(typeof hosting)['hosting.sign-up']['input']>): Promise<SignedUp> =>
  requestJson(fetch, hosting['hosting.sign-up'], input).catch((error: unknown) => {
    // An earlier attempt may have succeeded although its response was lost.
    if (!isVivimError(error, 'already-there', 'invite-invalid')) throw error
    return requestJson(fetch, hosting['hosting.recover'], { phrase: input.phrase }).catch(() => Promise.reject(error))
  })

export async function enter(session: Session, { link }: SignedUp): Promise<void> {
  history.replaceState(history.state, '', '/')
  await session.start({ link: secretIn(link) })
}

/**
 * Pairs this phone, so that it works offline. The link's session may approve devices, so nobody has to compare numbers.
 * A phone that was paired before stays the same device, and so keeps its unsent changes.
 * A browser that is too old to hold a device key gets an ordinary session.
 */
export async function enterAsPhone(session: Session, signedUp: SignedUp, { revokesOthers = false } = {}): Promise<void> {
  const { fetch } = session.pairing
  const kept = await session.pairing.device.load()
  const keys = kept && !kept.forked ? kept : await makeDeviceKeys(crypto)
  if (!keys) return await enter(session, signedUp)
  const { accessToken: token } = await requestJson(fetch, auth['auth.link'], { secret: secretIn(signedUp.link) })
  if (revokesOthers)
    for (const { did, kind, state } of (await requestJson(fetch, devices['devices.list'], {}, token)).items)
      if (kind === 'phone' && state !== 'revoked' && did !== keys.did)
        await requestJson(fetch, devices['devices.revoke'], { device: did }, token)
  const { pairing, link } = await requestJson(fetch, pairings['pairings.create'], {}, token)
  const kind = isPhone(navigator.userAgent) ? 'phone' : 'browser'
  const asked = { keys, name: kept?.name ?? browserName(navigator.userAgent), kind, secret: secretIn(link ?? '') } as const
  const { claimed } = await claim(session.pairing, asked)
  if (!claimed) throw new VivimError('pairing-invalid')
  await requestJson(
    fetch,
    pairings['pairings.confirm'],
    { pairing, fingerprint: fingerprintOf(keys.did, keys.encryption) },
    token,
  )
  await awaitConfirmation(session.pairing, { ...asked, claimed }, () => {}, new AbortController().signal)
  await requestJson(fetch, auth['auth.end'], {}, token)
  history.replaceState(history.state, '', '/feed')
  await session.paired()
}
