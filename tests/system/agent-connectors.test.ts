/**
 * Apps sign in by OAuth through a relay tunnel, with pebble as the certificate authority and consent in Chromium. The providers'
 * names lead to a mock inside the test's own internet.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { UnauthorizedError } from '@modelcontextprotocol/client'
import type { Page } from 'playwright-core'
import { beforeEach, expect, it, vi } from 'vitest'
import { shellWord } from '../../node-core/util/shell.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { type Host, newInternet } from '../kit/network/internet.ts'
import { eventually, relayOn } from '../kit/network/peers.ts'
import { curl, publicWeb, run } from '../kit/network/public-web.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { requires, requiresPrograms } from '../kit/requires.ts'
import { writeAgentSession } from '../kit/services/agent-history.ts'
import { agentLine, ask, configureMockModel, requiresPrograms as requiresAgents } from '../kit/services/agent-programs.ts'
import { clientDocuments } from '../kit/services/client-documents.ts'
import { mockApp } from '../kit/services/mock-app.ts'

vi.setConfig({ testTimeout: 600_000 })
beforeEach(async (test) => {
  for (const need of ['network', 'nat', 'chromium'] as const) await requires(test, need)
  requiresPrograms(test, 'pebble', 'dnsmasq', 'caddy', 'curl', 'openssl', 'script')
})

const PROMPT = 'The heron build needs a newer linker'
const chat = (title: string) => ({
  title,
  messages: [
    { role: 'user', text: 'How long does rye rise?' },
    { role: 'assistant', text: 'About twelve hours.' },
  ],
})

/** A node at home behind a tunnel, and a device elsewhere whose browser is paired with it. */
async function startWorld() {
  await using running = new AsyncDisposableStack()
  const internet = running.use(newInternet())
  const [server, providers] = [internet.publicHost(), internet.publicHost()]
  const web = running.use(await publicWeb(internet, { 'relay.test': server, 'claude.ai': providers, 'chatgpt.com': providers }))
  providers.start([process.execPath, join(import.meta.dirname, '../kit/services/mock-providers.child.ts'), '8001'])
  await web.proxyOn(providers, 8001)
  const relay = running.use(await relayOn(server, ['--ingress-domain', 'relay.test']))
  const machine = await newMachine(web.connected(internet.home().host()))
  const ada = running.use(await userOn(machine, 'ada', [], { acmeDirectory: web.acmeDirectory }))
  writeAgentSession(join(machine.folder, 'home'), 'codex', '/code/heron', PROMPT)
  await machine.done(['import', join(machine.folder, 'home/.codex/sessions')])

  expect((await machine.vivim(['setup', 'connector'])).stderr).toMatch(/^vivim: The apps call .*vivim tunnel up/m)
  const { url }: { url: string } = (await machine.done(['tunnel', 'up', 'relay', '--relay', relay.address, '--json'])).json()
  const device = internet.publicHost()
  await eventually(() => curl(web.connected(device), clientDocuments.Claude.client_id)).toContain('auth_callback')

  const browser = running.use(await web.browserOn(device))
  const context = await browser.newContext({ locale: 'en', viewport: { width: 390, height: 844 } })
  const phone = await context.newPage()
  const { link, pairing } = (await machine.done(['pair', '--json'])).json()
  await phone.goto(link)
  await phone.getByRole('button', { name: 'Request access' }).click()
  await phone.getByRole('heading', { name: 'Compare the numbers' }).waitFor()
  const [claimed] = (await ada.call('pairings.list', {})).items
  await ada.call('pairings.confirm', { pairing, fingerprint: claimed?.device?.fingerprint ?? '' })
  await phone.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  // The app's service worker must leave the public page alone.
  await phone.evaluate(() => navigator.serviceWorker.ready)

  async function openPage(address: string): Promise<Page> {
    const page = await context.newPage()
    await page.goto(address)
    return page
  }
  const stack = running.move()
  return {
    ada,
    url,
    phone,
    openPage,
    device: web.connected(device),
    /** Starts the ten minutes on the phone. */
    async start(): Promise<void> {
      await phone.goto(`${url}/settings/api`)
      await phone.getByRole('button', { name: 'Connect Claude or ChatGPT' }).click()
      await phone.getByText('Nobody between the provider and this computer').waitFor()
      await phone.getByRole('button', { name: /^(Start|Connect another app)$/ }).click()
      await phone.getByText(`${url}/mcp`).waitFor()
    },
    async allow(page: Page, host: string): Promise<void> {
      await phone.getByRole('textbox', { name: 'Number' }).fill(await page.getByText(/^\d{4} \d{4}$/).textContent())
      await phone.getByRole('button', { name: 'Continue' }).click()
      await phone.getByRole('dialog').getByText(host).waitFor()
      await phone.getByRole('checkbox', { name: /Let it save/ }).check()
      await phone.getByRole('button', { name: 'Allow' }).click()
      await page.waitForURL((address) => address.origin !== url)
    },
    async revoke(): Promise<void> {
      await machine.done(['token', 'revoke', (await ada.call('tokens.list', {})).items[0]?.id ?? ''])
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  }
}

/** `fetch` from a host of the test's internet. */
const fetchOn =
  (host: Host): typeof fetch =>
  async (url, init) => {
    const request = new Request(url, init)
    const headers = [...request.headers].flatMap(([name, value]) => ['-H', `${name}: ${value}`])
    const body = request.body ? ['--data-binary', await request.text()] : []
    const answer = await curl(host, ...headers, ...body, '-w', '\x1e%{http_code}\x1e%{header_json}', request.url)
    const [text, status, fields = '{}'] = answer.split('\x1e')
    return new Response(text || null, { status: Number(status), headers: JSON.parse(fields) })
  }

it('lets mocks of Claude and ChatGPT sign in, with consent and a draft’s confirmation on a paired phone', async () => {
  await using world = await startWorld()
  const { ada, url, phone } = world
  const family = await ada.call('circles.create', { name: 'Family' })

  for (const name of ['Claude', 'ChatGPT'] as const) {
    const app = mockApp(clientDocuments[name], `${url}/mcp`, fetchOn(world.device))
    let terminal: ReturnType<typeof atTerminal> | undefined
    if (name === 'Claude') await world.start()
    const back = await app.signIn(async (address) => {
      const page = await world.openPage(address.href)
      if (name === 'ChatGPT') {
        // The first approval has ended the ten minutes. This time the owner is at the terminal.
        await page.getByText('VIVIM is not expecting a request').waitFor()
        expect((await ada.machine.done(['setup', 'connector'])).stdout).toContain(`${url}/mcp`)
      }
      const number = await page.getByText(/^\d{4} \d{4}$/).textContent()
      await page.reload()
      await page.getByText(number).waitFor()
      expect(await axeFindings(page)).toEqual([])
      if (name === 'Claude') await world.allow(page, 'claude.ai')
      else {
        expect((await ada.machine.vivim(['setup', 'connector', number])).stderr).toContain('would go to chatgpt.com')
        terminal = atTerminal(ada.machine.line(['setup', 'connector']), ada.machine.environment, [
          ['Number: ', '12'],
          ['Number: ', number],
          ['coding sessions?', 'y'],
          ['web chats', 'n'],
          ['save chats', 'y'],
        ])
      }
      await page.waitForURL((next) => next.origin !== url)
      return new URL(page.url())
    })
    expect(back.origin + back.pathname).toBe(clientDocuments[name].redirect_uris[0])
    if (name === 'Claude') await phone.getByText('Claude (claude.ai) is connected.').waitFor()
    else expect(await terminal).toMatchObject({ code: 0, screen: expect.stringContaining('(chatgpt.com) is connected') })

    expect((await app.tool('search', { query: 'heron' })).items).toMatchObject([{ source: 'codex' }])
    const { refresh_token } = Object.assign(app.tokens(), { access_token: 'expired' })
    const { conversation } = await app.tool('save_snippet', chat(`Rye, from ${name}`))
    expect(app.tokens().refresh_token).not.toBe(refresh_token)
    await app.tool('draft_share', { items: [conversation], circle: 'family' })
    await world.revoke()
    await expect(app.tool('search', { query: 'heron' })).rejects.toThrow(UnauthorizedError)
  }

  const states = async () => (await ada.call('shares.list', {})).items.map(({ state, policy }) => [state, ...policy.circles])
  expect(await states()).toEqual([0, 1].map(() => ['draft', family.id]))
  await phone.goto(`${url}/overview`)
  await phone.getByRole('region', { name: 'Drafts to confirm' }).getByRole('link', { name: 'Rye, from ChatGPT' }).click()
  await phone.getByRole('button', { name: 'Review and share' }).click()
  await phone.getByRole('dialog').getByRole('button', { name: 'Share', exact: true }).click()
  await eventually(states).toEqual(['active', 'draft'].map((state) => [state, family.id]))
})

const agents = {
  'claude-code': {
    credentials: '.claude/.credentials.json',
    flags: ['--allowedTools=mcp__vivim'],
  },
  'codex': { credentials: '.codex/.credentials.json', flags: [] },
} as const

it('lets the real Claude Code and Codex sign in, recall, refresh and save, and refuses them after revocation', async (test) => {
  await requiresAgents(test, 'claude-code', 'codex')
  await using world = await startWorld()
  await using machine = await newMachine()
  const { ada, url } = world
  const place = { machine, host: world.device }
  const home = join(machine.folder, 'home')
  await configureMockModel(machine.folder)
  await run(agentLine(place, 'claude-code', 'mcp', 'add', '--scope', 'user', '--transport', 'http', 'vivim', `${url}/mcp`))
  const server = `\n[mcp_servers.vivim]\nurl = "${url}/mcp"\ndefault_tools_approval_mode = "approve"\n`
  await writeFile(join(home, '.codex/config.toml'), server, { flag: 'a' })

  for (const program of ['claude-code', 'codex'] as const) {
    const { credentials, flags } = agents[program]
    await world.start()
    // Claude Code signs in only at a terminal.
    const line = agentLine(place, program, 'mcp', 'login', 'vivim')
      .map((word) => shellWord(word, 'linux'))
      .join(' ')
    const child = spawn('script', ['-qefc', `stty cols 2000; exec ${line}`, '/dev/null'], {
      cwd: machine.folder,
      timeout: 200_000,
    })
    const ended = once(child, 'exit')
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
    await eventually(() => output).toMatch(/oauth\/authorize\S+\s|Error/)
    const address = /https:\/\/[\w.]+\/oauth\/authorize[!-~]+/.exec(output)?.[0] ?? expect.unreachable(output)
    await world.allow(await world.openPage(address), 'A program on the device')
    expect((await ended)[0], output).toBe(0)
    const [grant] = (await ada.call('tokens.list', {})).items
    expect(grant?.connector?.client).toBe(clientDocuments[program === 'codex' ? 'Codex' : 'Claude Code'].client_id)

    // The program then believes that its access token has expired.
    const stored = () => readFile(join(home, credentials), 'utf8')
    const refreshToken = async () => /vivim_refresh_\w+/.exec(await stored())?.[0]
    const first = await refreshToken()
    await writeFile(join(home, credentials), (await stored()).replace(/("expires_?at": ?)\d+/i, '$11000'))

    const script = `vivim:${JSON.stringify([
      ['search', { query: 'heron' }],
      ['save_snippet', chat(program)],
    ])}`
    const work = async () => JSON.stringify(await ask(place, program, script, ...flags, 'Hello'))
    const saved = async () => (await ada.call('conversations.list', {})).items.filter(({ title }) => title === program)
    expect(await work()).toContain(PROMPT)
    expect(await saved()).toHaveLength(1)
    expect([first, await refreshToken()]).toEqual([expect.any(String), expect.not.stringContaining(first ?? '')])

    await world.revoke()
    expect(await work()).not.toContain(PROMPT)
    expect(await saved()).toHaveLength(1)
  }
})
