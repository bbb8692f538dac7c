import { expect, it } from 'vitest'
import { signInWithPhrase, signUp } from '../kit/nodes/hosting.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

it('applies one rate limit across all sessions of a user on a shared node, without limiting other users or the operator', async () => {
  await using node = await socialNode({ settings: { userRateLimit: 3 } })
  const { code } = await node.call('hosting.create-invite', { uses: 2 })
  const [busy, quiet] = [await signUp(node.url, code), await signUp(node.url, code)]
  const secondSession = await signInWithPhrase(node.url, busy.phrase)
  for (let call = 0; call < 3; call++) await busy.call('account.get', {})
  for (const session of [busy, secondSession])
    await expect(session.call('account.get', {})).rejects.toMatchObject({ code: 'too-many-requests' })
  expect(await quiet.call('account.get', {})).toMatchObject({ did: quiet.did })
  for (let call = 0; call < 4; call++) await node.call('account.get', {})
}, 120_000)
