/** The output of the delivery, share and restore commands when a recipient is offline or after a restore, on simulated nodes. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { parseLine } from '../../../node-core/bin/cli/arguments.ts'
import type { Context } from '../../../node-core/bin/cli/context.ts'
import { createTerminal } from '../../../node-core/bin/cli/terminal.ts'
import { inProcessClient } from '../../../node-core/bin/client/in-process.ts'
import { restoreCommand } from '../../../node-core/bin/commands/server/restore.ts'
import { deliveryCommands } from '../../../node-core/bin/commands/social/delivery.ts'
import { shareCommands } from '../../../node-core/bin/commands/social/shares.ts'
import { readConfig } from '../../../node-core/config/config.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { nodeOf, prepareWorld } from '../../kit/nodes/prepared-world.ts'
import { DAY } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { prepared: circle, start } = await prepareWorld(({ circleOf, machines: [ada, bo, cy] }) =>
  circleOf(ada, 'Friends', [bo, cy]),
)

/** Returns everything that the command wrote. */
async function run(args: string[], parts: object): Promise<string> {
  const parsed = parseLine(args, [...deliveryCommands, ...shareCommands, restoreCommand])
  if (parsed.kind !== 'run') throw new Error('That is not a command.')
  const output = new PassThrough()
  const options = { json: args.includes('--json'), environment: {}, monotonic: () => 0 }
  const terminal = createTerminal({ input: new PassThrough(), output, errors: output }, options)
  expect(await parsed.command.run(parsed.given, { terminal, signal: new AbortController().signal, ...parts } as Context)).toBe(0)
  return String(output.read(output.readableLength))
}
const vivim = ({ call }: Pick<Machine, 'call'>, ...args: string[]): Promise<string> =>
  run(args, { connect: async () => ({ call, remote: true, [Symbol.asyncDispose]: async () => {} }) })

it.each(['link', 'shortLink'] as const)(
  'shows an offline recipient’s handle in a share’s delivery status when addressed by an invite in the form %s',
  async (kind) => {
    await using world = await start(4)
    const [ada, , , di] = world.machines
    await di.call('profile.set', { name: 'Diana' })
    const link = (await di.call('delivery.invite', {}))[kind]
    ada.side = 1
    const { id } = await ada.call('shares.create', { comment: 'Hello', policy: { people: [link] } })
    await world.settle()
    expect((await ada.call('shares.get', { share: id })).delivery?.outstanding).toMatchObject([{ person: { name: 'di' } }])

    ada.side = 0
    await ada.call('people.lookup', { who: di.did })
    ada.side = 1
    expect(await ada.call('people.lookup', { who: link })).toMatchObject({ name: 'Diana' })
  },
)

it('returns the inviter’s handle and the state “waiting” when a one-time invite is accepted while the inviter is offline', async () => {
  await using world = await start(4)
  const [ada, , , di] = world.machines
  const { link } = await di.call('invites.create', {})
  await di.stop()
  expect(await ada.call('invites.accept', { text: link })).toMatchObject({ state: 'waiting', person: { name: 'di' } })
})

it('prints a pending message’s type as “circle post” in “vivim delivery”, and as “post.group” with --json', async () => {
  await using world = await start()
  const [ada, bo] = world.machines
  await bo.stop()
  // A message in a mailbox would no longer be pending.
  bo.mailbox.push = () => {
    throw new VivimError('peer-unreachable')
  }
  await world.publish(ada, 'Hello', { circles: [circle] })
  expect(await vivim(ada, 'delivery')).toMatch(/^pending .* {2}circle post {2}bo /m)
  expect(JSON.parse(await vivim(ada, 'delivery', '--json')).items).toMatchObject([{ type: 'post.group' }])
})

it('names in “vivim share list” a recipient whom half a year of silence left without forward secrecy', async () => {
  await using world = await start()
  const [ada, bo] = world.machines
  await world.publish(ada, 'Early', { people: [bo.did] })
  expect(await vivim(ada, 'share', 'list')).not.toContain('forward secrecy')
  await bo.stop()
  await world.wait(215 * DAY)
  await world.publish(ada, 'Late', { people: [bo.did] })
  expect(await vivim(ada, 'share', 'list')).toMatch(/Late\n.*\n {2}Sent without forward secrecy to bo\.\n/)
})

it('prints “Not told yet” with an offline recipient’s name in “vivim share revoke”, until the revocation arrives', async () => {
  await using world = await start()
  const [ada, bo] = world.machines
  const id = await world.publish(ada, 'Hello', { circles: [circle] })
  bo.side = 1
  // Simulated time passes only after each look at the share, so the first one still lists Cy, who is online.
  const call: Machine['call'] = (name, input) => ada.call(name, input).finally(() => name === 'shares.get' && world.settle())
  expect(await vivim({ call }, 'share', 'revoke', id)).toMatch(/^Revoked\.\nNot told yet: bo\. /)
  expect(await vivim(ada, 'share', 'list')).toBe(`${id}  revoked  Hello\n  Not told yet: bo\n`)
  expect(await vivim(ada, 'share', 'revoke', id, '--json')).toBe('{}\n')
  bo.side = 0
  await world.collect(bo)
  await world.settle()
  expect(await vivim(ada, 'share', 'revoke', id)).toBe('Revoked.\n')
  const draft = await ada.call('shares.create', { comment: 'Unsent', draft: true })
  expect(await vivim(ada, 'share', 'revoke', draft.id)).toBe('Revoked.\n')
})

it('lists a revoked share as “Untitled share” after restoring a backup that was made before the share existed', async () => {
  await using world = await start()
  const [ada] = world.machines
  const earlier = await world.publish(ada, 'In the backup', { circles: [circle] })
  const [backup, { phrase }] = [ada.image(), await ada.call('account.phrase', {})]
  await world.settle()
  const later = await world.publish(ada, 'After the backup', { circles: [circle] })
  for (const share of [earlier, later]) await ada.call('shares.revoke', { share })
  await world.settle()
  await ada.restore(backup, phrase)
  await world.settle()
  const listed = await vivim(ada, 'share', 'list')
  expect(listed).toContain(`${earlier}  revoked  In the backup\n`)
  expect(listed).toContain(`${later}  revoked  Untitled share, `)
})

it('suggests running “vivim home set” after restoring an account’s backup', async () => {
  await using world = await start(1)
  const [ada] = world.machines
  const folder = testFolder()
  const [backup, words] = [join(folder, 'backup'), join(folder, 'phrase')]
  await writeFile(words, (await ada.call('account.phrase', {})).phrase, { mode: 0o600 })
  await writeFile(backup, (await inProcessClient(nodeOf(ada), ada.did).download('backups.get', { accountOnly: true })).bytes)
  const said = await run(['restore', backup, '--phrase-file', words], {
    config: () => readConfig({ data: join(folder, 'restored') }),
    keychain: async () => ({ keychain: new MemoryKeychain(), remember: async () => {} }),
    connect: () => Promise.reject(new VivimError('keychain-unavailable')),
  })
  expect(said).toContain('vivim home set')
  expect(said).toContain('vivim share restored')
})

it.each([
  ['keeps a circle', { circles: [circle] }, { circles: [circle], link: true }],
  ['ends a public page', { public: true }, { public: false, link: true }],
])('%s when “vivim share edit --link” adds a link', async (_, policy, expected) => {
  await using world = await start()
  const [ada] = world.machines
  const share = await world.publish(ada, 'Hello', policy)
  await vivim(ada, 'share', 'edit', share, '--link', '--yes')
  expect((await ada.call('shares.get', { share })).policy).toMatchObject(expected)
})
