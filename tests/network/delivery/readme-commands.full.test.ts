/** Runs the README's commands for sharing with a friend as they are written, on a terminal. The two nodes never run together. */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { conversation, raw } from '../../kit/exports/chatgpt.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { atTerminal } from '../../kit/nodes/terminal.ts'
import { requires } from '../../kit/requires.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const TEXT = 'Feed the sourdough twice a day'

/** The `vivim` lines of the code block that shares something, without their comments. */
async function readmeCommands(): Promise<string[]> {
  const readme = await readFile(join(import.meta.dirname, '../../../README.md'), 'utf8')
  const block = readme.split('```').find((part) => part.startsWith('sh') && part.includes('vivim share')) ?? ''
  return block.split('\n').flatMap((line) => (line.startsWith('vivim ') ? line.replace(/\s+#.*/, '') : []))
}

it('delivers the share of the README’s commands on visit 4, and the reply on visit 5', async (test) => {
  for (const requirement of ['network', 'nat', 'mail', 'terminal'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const internet = cleanup.use(newInternet())
  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))

  async function user() {
    const host = internet.home('symmetric').host()
    const machine = cleanup.use(await mailMachine([relay], host))
    // Nothing listens at these addresses.
    await changeSettings(machine.data, {
      ipfsBootstrap: [`/ip4/${relay.ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`],
      stunServers: [`${relay.ip}:3478`],
    })
    const home = join(machine.folder, 'home')
    return {
      home,
      call: socketClient(socketOf(machine), undefined).call,
      /** Types a line, and returns the screen. */
      async type(line: string): Promise<string> {
        const [, ...words] = (line.match(/"[^"]*"|\S+/g) ?? []).map((word) => word.replaceAll('"', '').replace(/^~/, home))
        const answers = words[0] === 'share' ? ([['[y/N]', 'y']] as const) : []
        const { code, screen } = await atTerminal(host.place(machine.line(words)), machine.environment, answers)
        expect(code, `${line}\n${screen}`).toBe(0)
        return stripVTControlCharacters(screen)
      },
      /** Runs `vivim serve`, and stops it as soon as `work` is done. */
      async visit(work: () => Promise<unknown>): Promise<void> {
        await using _node = await machine.serve()
        await work()
      },
    }
  }
  const [ada, bo] = [await user(), await user()]
  const exported = conversation([raw('answer', { content_type: 'text', parts: [TEXT] })])
  for (const folder of ['Downloads', 'Dropbox']) await mkdir(join(ada.home, folder))
  await writeFile(join(ada.home, 'Downloads/export.zip'), await zipOf({ 'conversations.json': [exported] }))

  const [serve, ...commands] = await readmeCommands()
  expect(serve).toBe('vivim serve')
  let [id, link, share] = ['', '', '']
  await ada.visit(async () => {
    for (const line of commands) {
      const screen = await ada.type(line.replace(/\bID\b/, id))
      if (line.startsWith('vivim search')) id = /[a-z2-7]{26}[\w-]*/.exec(screen)?.[0] ?? ''
      link = /vivim:\/\/invite\/[\w-]+/.exec(screen)?.[0] ?? link
    }
    const [made] = (await ada.call('shares.list', {})).items
    expect(made).toMatchObject({ noRecipients: 'invited' })
    share = made?.id ?? ''
  })
  await bo.visit(async () => {
    for (const line of ['vivim connect', 'vivim profile set --handle bo', `vivim follow ${link}`]) await bo.type(line)
  })
  await ada.visit(() =>
    soon(async () => (await ada.call('shares.get', { share })).delivery).toMatchObject({ state: 'on-its-way' }),
  )
  await bo.visit(async () => {
    await soon(() => feedIds(bo)).toEqual([share])
    expect(await bo.type('vivim feed')).toContain(TEXT)
    await bo.type(`vivim reply ${share} "Thank you"`)
  })
  await ada.visit(() => soon(() => replyTexts(ada, share)).toEqual(['Thank you']))
}, 300_000)
