import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { readConfig, settings, variableOf } from './config.ts'

const data = fileFolder()

it('parses number, list, boolean and string settings from VIVIM_* environment variables', () => {
  const env = { VIVIM_PORT: '80', VIVIM_NAMES: 'a.example, b.example', VIVIM_LOG_REQUESTS: 'true', VIVIM_DEVICE_NAME: '42' }
  expect(readConfig({ data }, env)).toMatchObject({
    port: 80,
    names: ['a.example', 'b.example'],
    logRequests: true,
    deviceName: '42',
  })
  const names = Object.keys(settings.shape).map(variableOf)
  expect(new Set([...names, 'VIVIM_DATA', 'VIVIM_PASSPHRASE_FILE']).size).toBe(names.length + 2)
})

it('prefers command-line options to environment variables, and variables to the settings file', () => {
  writeFileSync(join(data, 'config.json'), '{"port":1,"logRequests":true}')
  expect(readConfig({ data }, { VIVIM_PORT: '2', VIVIM_LOG_REQUESTS: 'false' })).toMatchObject({ port: 2, logRequests: false })
  expect(readConfig({ data, port: 3 }, { VIVIM_PORT: '2' }).port).toBe(3)
  for (const VIVIM_PORT of ['', 'tcp://10.0.0.1:4747']) expect(readConfig({ data }, { VIVIM_PORT }).port).toBe(1)
  expect(() => readConfig({ data }, { VIVIM_PORT: 'high' })).toThrow('In VIVIM_PORT')
})

it('accepts a secret setting from the environment only as a file path, not as the secret itself', () => {
  const token = 'a-token-of-enough-length'
  writeFileSync(join(data, 'token'), `${token}\n`)
  expect(readConfig({ data }, { VIVIM_METRICS_TOKEN_FILE: join(data, 'token') }).metricsToken).toBe(token)
  expect(() => readConfig({ data }, { VIVIM_METRICS_TOKEN: token })).toThrow('set VIVIM_METRICS_TOKEN_FILE')
  expect(() => readConfig({ data }, { VIVIM_METRICS_TOKEN_FILE: token })).toThrow('cannot be read')
})
