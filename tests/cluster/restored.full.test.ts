/** `vivim hosting restored` on a database that stands for a restored one. */
import { expect, it } from 'vitest'
import { warmMachine } from '../kit/nodes/machine.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { postgresForTests, sql } from '../kit/services/postgres.ts'

const postgres = postgresForTests()

it('closes earlier public posts and ends tokens until each user confirms the restore', async () => {
  const settings = await postgres.clusterSettings()
  await using ada = await socialNode({ handle: 'ada', settings })
  await using machine = await warmMachine()
  const mark = () => machine.vivim(['hosting', 'restored', '--database', settings.databaseUrl, '--json'])
  const publish = async (comment) => (await ada.call('shares.create', { comment, policy: { public: true } })).url
  const statusOf = async (url, headers = { accept: 'text/html' }) => (await fetch(url, { headers })).status
  const earlier = await publish('Revoked after the backup')
  const { token } = await ada.call('tokens.create', { name: 'script', scopes: ['read'] })
  const withToken = () => statusOf(`${ada.url}/api/v1/conversations`, { authorization: `Bearer ${token}` })
  expect([await statusOf(earlier), await withToken()]).toEqual([200, 200])
  expect(JSON.stringify(await mark())).toContain('Stop every node first')

  await ada.stop()
  expect((await mark()).json()).toEqual({ accounts: 1 })
  await expect(sql(settings.databaseUrl, 'UPDATE restored SET links = 0')).rejects.toThrow(/of account/)
  await ada.start()
  expect([await statusOf(earlier), await withToken(), await statusOf(await publish('New'))]).toEqual([503, 401, 200])
  await ada.call('shares.keep-links', {})
  expect(await statusOf(earlier)).toBe(200)
})
