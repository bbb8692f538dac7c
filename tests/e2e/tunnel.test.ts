/** The tunnel on the Network screen. A script stands in for cloudflared. */

import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { press } from '../kit/browser/social-browser.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

// The reachability check refuses to contact a loopback address, so this test sends nothing.
const ADDRESS = 'https://127.0.0.1:1'

it('the Network page warns that an unnamed Cloudflare tunnel’s address changes, and shows a running tunnel’s address', async (test) => {
  await requires(test, 'chromium')
  await requires(test, 'posix')
  await using machine = await newMachine()
  const bin = join(machine.folder, 'bin')
  await mkdir(bin)
  await writeFile(join(bin, 'cloudflared'), '#!/bin/sh\necho INF Registered tunnel connection\nexec sleep 600\n', { mode: 0o755 })
  machine.environment['PATH'] = `${bin}:${machine.environment['PATH']}`
  const node = await machine.serve()
  await using browser = await launchChromium()
  const page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.goto(node.link)
  await goTo(page, 'Network')
  const openAdvanced = async () => {
    await press(page, 'Get a web address')
    await page.locator('summary', { hasText: 'Advanced: a relay' }).click()
  }
  await openAdvanced()

  await page.getByLabel('Relay address, from its operator').fill('relay.example.org')
  await press(page, 'Turn on tunnel')
  await page.getByRole('alert').getByText('must be a multiaddr').waitFor()

  await page.getByLabel('Connect through').selectOption('cloudflared')
  await page.getByText('This address changes whenever the tunnel restarts.').waitFor()
  await page.getByLabel('Tunnel name').fill('home')
  await page.getByRole('textbox', { name: 'Public address' }).fill(ADDRESS)
  expect(await axeFindings(page)).toEqual([])
  await press(page, 'Turn on tunnel')

  await page.getByText('Your web address is on, but VIVIM can’t check it from here.').waitFor()
  await page.getByText('Cloudflare can read and change the traffic.').waitFor()
  await page.getByRole('img', { name: ADDRESS }).waitFor()
  expect(await axeFindings(page)).toEqual([])
  await press(page, 'Done')
  expect(await page.getByRole('radio', { name: /^Also links/ }).isChecked()).toBe(true)
  await press(page, 'Turn off the web address')
  await openAdvanced()
  expect(await page.getByLabel('Tunnel name').inputValue()).toBe('home')

  await page.keyboard.press('Escape')
  await page.locator('summary', { hasText: 'Details' }).click()
  await page.locator('summary', { hasText: /^Tor$/ }).click()
  await page.getByLabel('Use only Tor').check()
  await press(page, 'Save')
  await page.getByText('Restart VIVIM to apply this.').waitFor()
  expect((await machine.done(['config', 'get', 'torOnly'])).stdout.trim()).toBe('true')
})

it('“vivim tunnel up” waits through one lost connection, and reports a failure that repeats', async (test) => {
  await requires(test, 'posix')
  await using machine = await newMachine()
  const program = join(machine.folder, 'cloudflared')
  const failsOnce = '[ -e "$0.ran" ] || { touch "$0.ran"; exit 1; }\necho INF Registered tunnel connection\nexec sleep 600'
  await writeFile(program, `#!/bin/sh\n${failsOnce}\n`, { mode: 0o755 })
  machine.environment['PATH'] = `${machine.folder}:${machine.environment['PATH']}`
  await machine.serve()
  const up = async () => (await machine.vivim(['tunnel', 'up', 'cloudflared', 'home', '--url', ADDRESS, '--json'])).json()
  expect(await up()).toMatchObject({ state: 'up', problem: null })
  await writeFile(program, '#!/bin/sh\nexit 1\n')
  expect(await up()).toMatchObject({ state: 'connecting', problem: { code: 'connection' } })
})
