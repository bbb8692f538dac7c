/** `vivim import --to`, on a machine without a store. */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { request } from 'node:http'
import { dirname, join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { warmMachine } from '../../../../tests/kit/nodes/machine.ts'
import { put, sessionText } from '../../../../tests/kit/nodes/projects.ts'
import { socialNode } from '../../../../tests/kit/nodes/social-node.ts'
import { uploaderOn } from '../../../../tests/kit/nodes/uploads.ts'
import { uploadLimits } from '../../../contract/library/uploads.ts'

const [node, machine] = await Promise.all([socialNode(), warmMachine({ bare: true })])
afterAll(() => Promise.all([node.close(), machine[Symbol.asyncDispose]()]))

const file = (name: string, text: string): string => put(join(machine.folder, name), text)
async function sender() {
  const uploader = await uploaderOn(node)
  const tokenFile = file(uploader.id, `${uploader.token}\n`)
  const run = (args: string[], input?: string, to = node.url) =>
    machine.vivim(['import', '--to', to, '--token-file', tokenFile, ...args], {
      passphraseFile: null,
      ...(input !== undefined && { input }),
    })
  return { ...uploader, run, tokenFile }
}

it('sends a folder of sessions without creating a store', async () => {
  const { run, brought } = await sender()
  const [path = ''] = ['a', 'b'].map((name) => file(`sessions/-work/${name}.jsonl`, sessionText('/work', `Session ${name}`)))
  expect((await run([dirname(dirname(path)), '--json'])).json()).toEqual({
    state: 'imported',
    format: 'claude-code',
    unreadable: [],
  })
  expect(await brought()).toHaveLength(2)
  expect(existsSync(machine.data)).toBe(false)
})

it('exits with 3 and names what could not be read', async () => {
  const { run } = await sender()
  const result = await run([file('good.jsonl', sessionText('/work', 'Good')), file('other.json', '{"messages": 7}')])
  expect(result).toMatchObject({ code: 3, stderr: expect.stringContaining('Not read: other.json') })
})

it('sends the session that a hook names, and nothing if there is no transcript', async () => {
  const { run, brought } = await sender()
  const hook = (path: string) => run(['--hook'], JSON.stringify({ transcript_path: path, cwd: '/work' }))
  expect(await hook(join(machine.folder, 'absent.jsonl'))).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('nothing was sent'),
  })
  expect((await hook(file('hooked.jsonl', sessionText('/work', 'From a hook')))).code).toBe(0)
  expect(await brought()).toMatchObject([{ title: 'From a hook' }])
})

it('waits while the node is busy, and then sends the session', async () => {
  const { token, tokenFile, send, brought } = await sender()
  const unfinished = Array.from({ length: uploadLimits.atOnce }, () => {
    const upload = request(`${node.url}/api/v1/uploads`, { method: 'POST', headers: { authorization: `Bearer ${token}` } })
    upload.on('error', () => {}).write('{')
    return upload
  })
  await expect.poll(async () => (await send('')).code, { timeout: 30_000, interval: 500 }).toBe('too-many-requests')

  const session = file('late.jsonl', sessionText('/work', 'Sent later'))
  const command = machine.start(['import', '--to', node.url, '--token-file', tokenFile, session], { passphraseFile: null })
  const ended = once(command, 'exit')
  const [said] = await once(command.stderr ?? command, 'data')
  expect(String(said)).toContain('The node is busy')
  for (const upload of unfinished) upload.destroy()
  expect(await ended).toEqual([0, null])
  expect(await brought()).toMatchObject([{ title: 'Sent later' }])
})

it.each(['first', 'second', 'last'] as const)(
  'keeps a session that curl sends without a name and with a damaged %s line',
  async (place) => {
    const { send, brought } = await sender()
    const lines = sessionText('/work', 'Mostly whole').trim().split('\n')
    const damaged = lines.toSpliced({ first: 0, second: 1, last: lines.length }[place], 0, '{"type":"assistant","mess')
    expect(await send(damaged.join('\n'))).toMatchObject({ state: 'imported', format: 'claude-code' })
    expect(await brought()).toMatchObject([{ title: 'Mostly whole' }])
  },
)

it('refuses plain HTTP to another machine before it connects', async () => {
  // This name can never resolve.
  const result = await (await sender()).run([file('note.txt', 'A note')], undefined, 'http://node.invalid:4747')
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining('https://') })
})

it('sends nothing from a file that holds no token', async () => {
  const args = ['import', '--to', node.url, '--token-file', machine.passphraseFile, file('note.txt', 'A note')]
  expect((await machine.vivim(args)).stderr).toContain('must hold one API token')
})

it('says that a token was revoked', async () => {
  const { run, id } = await sender()
  await node.call('tokens.revoke', { token: id })
  const result = await run([file('large.txt', 'A long note. '.repeat(1_000_000))])
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining('revoked. Create a new upload token') })
  expect(result.stderr).not.toContain('sign-in link')
})
