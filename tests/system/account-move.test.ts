/** Moving and backing up one account of a node with SQLite. */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { verifyBackup } from '../../node-core/account/backup/chain.ts'
import { parseHostAddress } from '../../node-core/bin/client/hosted.ts'
import { moveThereAndBack } from '../kit/nodes/account-move.ts'
import { signUp } from '../kit/nodes/hosting.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let host: SocialNode
beforeAll(async () => {
  host = await socialNode()
})
afterAll(() => host.close())
const newCode = async (): Promise<string> => (await host.call('hosting.create-invite', {})).code

it('moves an account to a hosting server and then off that server, and restores the account’s backup', {
  timeout: 300_000,
}, async () => {
  await moveThereAndBack(host.url, await newCode())
})

it('refuses a plain HTTP address for a remote hosting server, which would receive the recovery phrase unencrypted', () => {
  for (const address of ['http://vivim.example.org/#join=abc', 'vivim.example.org', 'ftp://127.0.0.1'])
    expect(() => parseHostAddress(address), address).toThrow(/https/)
  expect(parseHostAddress('https://vivim.example.org/#join=ab-c')).toEqual({ origin: 'https://vivim.example.org', code: 'ab-c' })
})

it('refuses a backup that is damaged, or that is opened with anyone else’s recovery phrase, even the server operator’s', async () => {
  const [user, other] = [await signUp(host.url, await newCode()), await signUp(host.url, await newCode())]
  const operatorPhrase = (await host.call('account.phrase', {})).phrase
  const own = join(host.data, 'own.backup')
  await writeFile(own, Buffer.from(await (await user.send('backups.get', {})).arrayBuffer()))
  expect((await verifyBackup(own, user.phrase)).manifest.accounts).toEqual([user.did])
  for (const phrase of [other.phrase, operatorPhrase])
    await expect(verifyBackup(own, phrase)).rejects.toMatchObject({ code: 'phrase-mismatch' })

  const bytes = await readFile(own)
  const flipped = Buffer.from(bytes)
  flipped.writeUInt8(flipped.readUInt8(400) ^ 1, 400)
  for (const broken of [bytes.subarray(0, -1), flipped]) {
    await writeFile(own, broken)
    await expect(verifyBackup(own, user.phrase)).rejects.toMatchObject({ code: 'backup-damaged' })
  }

  const { path: whole } = await host.call('backups.create', { path: join(host.data, 'whole.backup') })
  expect((await verifyBackup(whole, operatorPhrase)).manifest.accounts).toContain(user.did)
  await expect(verifyBackup(whole, user.phrase)).rejects.toMatchObject({ code: 'phrase-mismatch' })
})
