/** The system’s keychain where the machine code that opens it is missing, as for a processor that nobody packed it for. */
import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { classifyKeychainError, describeLoadFailure } from '../../node-core/adapters/keychain-os/classify-error.ts'
import { openOsKeychain } from '../../node-core/adapters/keychain-os/keychain.ts'

it('fails with “keychain-unavailable” when the OS keychain’s native module is missing', async () => {
  process.env['NAPI_RS_NATIVE_LIBRARY_PATH'] = '/nonexistent/keyring.node'
  const error: unknown = await openOsKeychain({ random: randomBytes }).catch((reason) => reason)
  expect(error).toMatchObject({
    code: 'keychain-unavailable',
    detail: describeLoadFailure(process.platform),
  })
  expect(classifyKeychainError(error)).toBe(process.platform === 'win32' ? 'runtime' : 'module')
})

it('suggests the Visual C++ runtime for a missing keychain module only on Windows', () => {
  const platforms = ['win32', 'darwin', 'linux'] as const
  const failures = platforms.map((platform) => classifyKeychainError(new Error(describeLoadFailure(platform))))
  expect(failures).toEqual(['runtime', 'module', 'module'])
})
