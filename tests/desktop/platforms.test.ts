/** Behaviour of Electron on macOS, Windows and Wayland, as the stand-in imitates it. The rules come from Electron's source and issues. */

import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { readStartReport } from '../../main/install/start-report.ts'
import { countCommands, endCommands } from '../../main/updates/commands.ts'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { standIn, startStandIn } from '../electron/launch.ts'
import { launchApp } from '../electron/launch-app.ts'
import type { Setup } from '../electron/state.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { leaveOut, requires } from '../kit/requires.ts'

const entry = join(import.meta.dirname, '../../out/main/main.js')
const macApp = (folder: string) => ({ platform: 'darwin', executable: `${folder}/VIVIM.app/Contents/MacOS/VIVIM` }) as const
const onDiskImage = macApp('/Volumes/VIVIM 0.6.0')

beforeEach(async (context) => {
  await requires(context, 'chromium')
  if (process.env['VIVIM_DESKTOP'] || process.platform !== 'linux')
    leaveOut(context, 'the stand-in imitates these systems on Linux')
})

/** Runs the app's executable as the `vivim` command. */
async function command(machine: Machine, words: string[], variables: object, packaged?: Setup['packaged']) {
  const { args, environment } = await standIn({ packaged })
  const env = { ...machine.environment, ...environment, ...variables }
  return promisify(execFile)(process.execPath, [...args, entry, '--cli', '--', ...words, '--data', machine.data], { env })
}

it('shows its window on Wayland, where a hidden one is never painted', async () => {
  await using app = await launchApp({ environment: { WAYLAND_DISPLAY: 'wayland-0' } })
  await expect.poll(() => app.drive.windows(), longPoll).toMatchObject([{ visible: true }])
})

it('stores what the headless node can read, although Electron has a newer V8 format', async () => {
  await using machine = await newMachine()
  const first = await machine.serve()
  const { call } = socketClient(socketOf(machine), undefined)
  const { id: conversation } = await call('library.capture', { text: 'Walnuts ripen in October.' })
  await first.stop()

  const args = ['--hidden', '--port', '0', '--data', machine.data, '--passphrase-file', machine.passphraseFile]
  const app = await startStandIn({ args, environment: machine.environment, folder: machine.folder })
  onTestFinished(() => void app.process.kill('SIGKILL'))
  await expect.poll(() => call('positions.set', { conversation, index: 0 }), longPoll).toEqual({})
  app.quit()
  await once(app.process, 'exit')

  await machine.serve()
  expect((await call('positions.list', {})).items).toMatchObject([{ progress: 1 }])
})

it('never registers the AppImage whose terminal started it', async () => {
  await using machine = await newMachine()
  const cursor = { APPIMAGE: '/home/ada/Cursor.AppImage', APPDIR: '/tmp/.mount_CursorX1' }
  const { files } = JSON.parse((await command(machine, ['setup', 'claude-desktop', '--preview', '--json'], cursor)).stdout)
  expect(JSON.parse(files[0].content).mcpServers.vivim.command).toBe(process.execPath)
  await command(machine, ['setup', '--at-login'], cursor)
  expect(readFileSync(join(machine.folder, 'home/.config/autostart/vivim.desktop'), 'utf8')).toContain(
    `Exec="${process.execPath}"`,
  )
})

it('sets up no agent from a disk image, or from the portable app', async () => {
  await using machine = await newMachine()
  const words = ['setup', 'claude-code', '--yes']
  await expect(command(machine, words, {}, onDiskImage)).rejects.toThrow('Move it to Applications')
  const portable = { PORTABLE_EXECUTABLE_FILE: 'D:\\VIVIM.exe', PORTABLE_EXECUTABLE_APP_FILENAME: 'vivim-node' }
  await expect(command(machine, words, portable)).rejects.toThrow('The portable app cannot answer agents')
  expect(existsSync(join(machine.folder, 'home/.claude.json'))).toBe(false)
})

it('does not start at login from a disk image', async () => {
  await using machine = await newMachine()
  await expect(command(machine, ['setup', '--at-login'], {}, onDiskImage)).rejects.toThrow('Move it to Applications')
})

it.for([
  [0, 'is moved before it opens a library'],
  [1, 'opens the library if the user declines'],
] as const)('offers to leave its disk image, and with answer %i %s', async ([response]) => {
  await using app = await launchApp({ packaged: onDiskImage })
  await expect.poll(() => app.drive.dialogs(), longPoll).toMatchObject([{ options: { message: 'Move VIVIM to Applications?' } }])
  void app.drive.answerDialog({ response }).catch(() => undefined)
  if (response === 0) expect([await app.ended, existsSync(app.data)]).toEqual([0, false])
  else await (await app.firstWindow()).locator('h1').first().waitFor()
})

it('opens the app when macOS sends a click, a link or files to an agent’s command, which ends for an update', async () => {
  await using machine = await newMachine()
  const [bin, opened, profile] = ['bin', 'opened', 'profile'].map((name) => join(machine.folder, name))
  mkdirSync(bin)
  writeFileSync(join(bin, 'open'), `#!/bin/sh\necho "$VIVIM_DATA$*" >> '${opened}'\n`, { mode: 0o755 })
  const mcp = await startStandIn({
    args: [`--user-data-dir=${profile}`, '--cli', '--', 'mcp', '--data', machine.data],
    environment: { ...machine.environment, PATH: `${bin}:${machine.environment['PATH']}`, VIVIM_DATA: machine.data },
    folder: machine.folder,
    packaged: macApp('/Applications'),
    // An agent keeps the command's input open.
    place: (line) => ['bash', '-c', 'exec "$@" < <(tail --pid=$$ -f /dev/null 2>&-)', 'bash', ...line],
  })
  onTestFinished(() => void mcp.process.kill('SIGKILL'))
  await expect.poll(() => countCommands(profile), longPoll).toBe(1)

  const expected: string[] = []
  for (const [event, ...handed] of [['activate'], ['open-url', 'vivim://invite/abc'], ['open-file', '/Users/ada/export.zip']]) {
    await mcp.drive.tellApp(event, ...handed)
    expected.push(['-n -a /Applications/VIVIM.app --args --', ...handed].join(' '))
    await expect.poll(() => readFileSync(opened, 'utf8').trim().split('\n'), longPoll).toEqual(expected)
  }

  endCommands(profile)
  await once(mcp.process, 'close')
  expect(mcp.output()).toContain('VIVIM is being updated.')
})

it.for([
  ['has opened the library', false, {}],
  ['finds the library open in another process', true, { notOpen: expect.stringContaining('Another process') }],
] as const)('tells “npm start” when its node %s', async ([, isTaken, report]) => {
  await using machine = await newMachine()
  if (isTaken) await machine.serve()
  const library = ['--port', '0', '--data', machine.data, '--passphrase-file', machine.passphraseFile]
  const args = [`--report-to=${machine.folder}`, ...library]
  const app = await startStandIn({ args, environment: machine.environment, folder: machine.folder })
  onTestFinished(() => void app.process.kill('SIGKILL'))
  await expect.poll(() => readStartReport(machine.folder), longPoll).toEqual(report)
})
