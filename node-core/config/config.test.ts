import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { readConfig, settingExpectations, settings, validateSetting } from './config.ts'

let data: string
beforeEach(() => {
  data = testFolder()
})
const read = (given: object = {}) => readConfig({ data, ...given }, {})
const write = (value: unknown) => writeFileSync(join(data, 'config.json'), JSON.stringify(value))

describe('configuration settings', () => {
  it.each<[string, unknown[], unknown[]]>([
    ['host', ['127.0.0.1', '::1'], ['', 'http://a', 5, null]],
    ['port', [0, 65535, '4747'], ['abc', '', -1, 65536, 1.5, '1e3', true, null]],
    ['names', [[], ['a:1']], ['a', [''], ['http://a']]],
    [
      'publicUrl',
      ['https://vivim.example.org', 'https://a:8443/', 'http://10.0.0.1'],
      ['a', 'ftp://a', 'https://a/b', 'https://a@b', 5],
    ],
    ['tlsCert', ['cert.pem'], ['', 5]],
    ['tlsKey', ['key.pem'], ['', 5]],
    ['localTls', [true, false], ['true', 1]],
    ['trustedProxies', [[], ['10.0.0.1', 'fd00::/8']], ['10.0.0.1', ['proxy'], ['10.0.0.0/33']]],
    ['metricsToken', ['x'.repeat(16)], ['short', 5]],
    ['uploadLimit', [1, '1000'], [0, 'much', '1GB', null]],
    ['deviceName', ['shelf'], ['', 'x'.repeat(201), 5]],
    ['logRequests', [true, false], ['true', 1]],
  ])('pass validation with valid values and fail with invalid values for the setting %s', (key, good, bad) => {
    for (const value of good) expect(validateSetting(key, value), JSON.stringify(value)).toBeUndefined()
    for (const value of bad) {
      const output = validateSetting(key, value)
      expect(output, JSON.stringify(value)).toMatch(new RegExp(`^${key} takes .*\\.$`))
      if (key === 'metricsToken') expect(output).not.toContain('short')
      else expect(output).toContain(`, not “${typeof value === 'string' ? value : JSON.stringify(value)}`.slice(0, 40))
    }
  })
  it('each have a description of their accepted values', () => {
    expect(Object.keys(settingExpectations).sort()).toEqual(Object.keys(settings.shape).sort())
    expect(validateSetting('prot', 1)).toMatch(/no setting “prot”; there are: host, port/)
  })
  it('come from command-line options first, then the settings file, then the defaults', () => {
    expect(read()).toMatchObject({ host: '127.0.0.1', port: 4747 })
    write({ port: 4800, host: '::1' })
    expect(read({ port: '0' })).toMatchObject({ host: '::1', port: 0 })
    write({ port: 'abc' })
    expect(() => read()).toThrow(`In ${join(data, 'config.json')}: port takes a whole number from 0 to 65535, not “abc”.`)
    expect(read({ port: '1' })).toMatchObject({ port: 1 })
    expect(() => read({ port: 'def' })).toThrow(/^(?!.*config\.json).*not “def”\.$/)
    expect(() => readConfig({ data: join(data, 'config.json') }, {})).toThrow(/must be a directory/)
    writeFileSync(join(data, 'config.json'), '[]')
    expect(() => read()).toThrow(/config\.json is not a JSON object/)
  })
})
