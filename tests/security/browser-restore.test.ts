/** Who may restore from a browser. `tests/e2e/restore.test.ts` has the restore itself. */
import { readdir } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { createFirstRun } from '../../node-core/account/first-run/first-run.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

const folder = fileFolder()

/** The codes of the errors in the answer, or the last event. */
async function restore(node: SocialNode, input: object, proof = true): Promise<string | undefined> {
  const http = await signIn(node.url + (await node.call('links.create', { proof })).link)
  const answer = await (await http.ask('first-run.restore', input)).text()
  return /"code":"([a-z-]+)"/.exec(answer)?.[1] ?? answer.match(/(?<=event: ?)\w+/g)?.at(-1)
}
const isStaged = async ({ data }: SocialNode) => (await readdir(data)).some((name) => name.startsWith('arriv'))

it('needs a proof, and replaces an account that is in use only by a merge', async () => {
  await using ada = await socialNode()
  await using other = await socialNode()
  const { phrase } = await other.call('account.phrase', {})
  const { path } = await other.call('backups.create', { path: folder })
  expect(await restore(ada, { phrase, path }, false)).toBe('forbidden')
  expect(await restore(ada, await ada.call('account.phrase', {}))).toBe('already-there')
  await ada.call('library.capture', { text: 'Mine' })
  expect([await restore(ada, { phrase, path }), await isStaged(ada)]).toEqual(['store-exists', false])
  expect([await restore(ada, { phrase, path, merge: true }), await isStaged(ada)]).toEqual(['done', true])
})

it.each([
  [undefined, 'restored'],
  ['192.168.1.10:4747', 'forbidden'],
])('gives the root key only to a node that is no home server (homeServer: %s)', async (homeServer, outcome) => {
  const context = { clock: { now: () => 0, monotonic: () => 0 }, config: { homeServer } }
  const { handlers } = createFirstRun(context, { provenAt: () => 0, restore: () => 'restored' })
  const answer = Promise.try(() => handlers['first-run.restore']({ phrase: '' }, { session: 'own', direct: true }))
  expect(await answer.catch(({ code }) => code)).toBe(outcome)
})
