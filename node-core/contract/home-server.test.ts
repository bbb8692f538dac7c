import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { composeFile, isFolderOwner, isServerFolder, parseServerAddress } from './home-server.ts'

it.each([
  ['192.168.1.10', '192.168.1.10:4747'],
  [' http://NAS.local:8747/ ', 'nas.local:8747'],
  ['100.101.1.2', '100.101.1.2:4747'],
  ['172.31.0.2:1024', '172.31.0.2:1024'],
])('reads the server address “%s”', (typed, address) => {
  expect(parseServerAddress(typed)).toBe(address)
})

it.each([
  '',
  'nas',
  'nas.example',
  '172.32.0.1',
  '100.63.0.1',
  '100.128.0.1',
  '192.168.1.256',
  '10.0.0.010',
  'nas.local:443',
  'nas.local:65536',
  'a@nas.local',
])('refuses the server address “%s”', (typed) => expect(parseServerAddress(typed)).toBeUndefined())

it('returns only addresses that need no quoting in YAML or a shell', async () => {
  const noise = fc.string({ maxLength: 2 })
  await fc.assert(
    fc.property(noise, fc.constantFrom('nas.local', '10.1.2.3', 'nas.local:8747'), noise, (...parts) => {
      const address = parseServerAddress(parts.join(''))
      if (address) expect([address, parseServerAddress(address)]).toEqual([expect.stringMatching(/^[a-z\d.-]+:\d+$/), address])
    }),
  )
})

const folder = { path: '/mnt/apps/My VIVIM', owner: '' }

it('fetches only a published image from a registry', () => {
  expect(composeFile('nas.local:8747', 'link', null, folder)).toContain('image: vivim\n    pull_policy: never\n')
  expect(composeFile('nas.local:8747', 'link', 'registry.invalid/vivim:1', folder)).toContain(
    'image: registry.invalid/vivim:1\n    restart',
  )
})

it('keeps the library, the key and the backups in the chosen folder, and declares no volume', () => {
  const file = composeFile('nas.local:8747', 'link', null, { ...folder, owner: '99:100' })
  expect(file).toContain('    volumes:\n      - "/mnt/apps/My VIVIM:/vivim"\n    user: "99:100"\n    environment:')
  expect(file.match(/ \/vivim\/\w+$/gm)).toEqual([' /vivim/data', ' /vivim/backups', ' /vivim/key'])
  expect(file).not.toMatch(/^volumes:/m)
})

it.each(['', '/', 'vivim', './vivim', '/a:/etc', '/$HOME', '/a"b', '/a\\b', '/a\n    privileged true'])(
  'refuses the folder %j',
  (path) => expect(isServerFolder(path)).toBe(false),
)

it('takes only two numbers, or nothing, as the owner of the folder', () => {
  expect(['', '99:100', '99', 'root:root', '1:1"'].map(isFolderOwner)).toEqual([true, true, false, false, false])
})
