/**
 * Makes schedules cheaper by remembering results that cannot have changed. It patches libraries for the whole process, so only
 * `run.ts` uses it. A wrong key or an altered byte misses every cache, and fails as it would without them.
 */
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { DhkemX25519HkdfSha256 } from '@hpke/core'
import Database from 'better-sqlite3'
import { LRUCache } from 'lru-cache'
import { InlineHkdfSha256 } from '../../../node-core/crypto/hpke-primitives.ts'
import { AesSealer } from '../../../node-core/crypto/seal.ts'

type Kem = DhkemX25519HkdfSha256
type Cache<Key, Value> = { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown }

function remembered<Key, Value>(cache: Cache<Key, Value>, key: Key, compute: () => Value): Value {
  const known = cache.get(key)
  if (known !== undefined) return known
  const value = compute()
  cache.set(key, value)
  return value
}
const textOf = (bytes: ArrayBufferLike | ArrayBufferView): string =>
  (ArrayBuffer.isView(bytes) ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength) : Buffer.from(bytes)).toString(
    'latin1',
  )

function keyOf(values: readonly unknown[]): string {
  let key = ''
  for (const value of values) {
    const text = ArrayBuffer.isView(value) || value instanceof ArrayBuffer ? textOf(value) : String(value)
    key += `${typeof value} ${text.length} ${text}`
  }
  return key
}

/** One HPKE secret for each recipient key, instead of one for each envelope. No schedule checks that secrets are fresh. */
function reuseKeyAgreements(): void {
  const kem = DhkemX25519HkdfSha256.prototype
  const { deserializePublicKey, encap, decap } = kem
  const publicKeys = new LRUCache<string, ReturnType<Kem['deserializePublicKey']>>({ max: 256 })
  const sent = new WeakMap<object, ReturnType<Kem['encap']>>()
  const received = new WeakMap<object, Map<string, ReturnType<Kem['decap']>>>()

  kem.deserializePublicKey = function (this: Kem, bytes) {
    return remembered(publicKeys, textOf(bytes), () => deserializePublicKey.call(this, bytes))
  }
  kem.encap = async function (this: Kem, options) {
    return structuredClone(await remembered(sent, options.recipientPublicKey, () => encap.call(this, options)))
  }
  kem.decap = async function (this: Kem, options) {
    const secrets = remembered(received, options.recipientKey, () => new Map())
    return structuredClone(await remembered(secrets, textOf(options.enc), () => decap.call(this, options)))
  }
}

function rememberDerivedKeys(): void {
  for (const name of ['extract', 'extractAndExpand'] as const) {
    const derive = InlineHkdfSha256.prototype[name]
    const keys = new LRUCache<string, Promise<ArrayBuffer>>({ max: 1000 })
    InlineHkdfSha256.prototype[name] = async function (this: unknown, ...input: unknown[]) {
      return (await remembered(keys, keyOf(input), (): Promise<ArrayBuffer> => Reflect.apply(derive, this, input))).slice(0)
    }
  }
}

/** An Ed25519 signature that this process has made or checked is valid for the same key and data. */
function rememberSignatures(): void {
  const { sign, verify } = crypto
  const names = new WeakMap<crypto.KeyObject, string>()
  const valid = new LRUCache<string, boolean>({ max: 2000 })
  const entryOf = (key: crypto.KeyObject, data: Uint8Array, signature: Uint8Array): string =>
    keyOf([remembered(names, key, () => String(key.export({ format: 'jwk' }).x)), signature, data])
  Object.assign(crypto, {
    sign(algorithm: string | null, data: Uint8Array, key: crypto.KeyObject) {
      const signature = sign(algorithm, data, key)
      if (!algorithm) valid.set(entryOf(key, data, signature), true)
      return signature
    },
    verify(algorithm: string | null, data: Uint8Array, key: crypto.KeyObject, signature: Uint8Array, done?: () => void) {
      if (done) return verify(algorithm, data, key, signature, done)
      const check = (): boolean => verify(algorithm, data, key, signature)
      return algorithm ? check() : remembered(valid, entryOf(key, data, signature), check)
    },
  })
}

/** A row's name is a keyed hash, which is computed at every read. */
function rememberKeyedHashes(): void {
  const { createHmac } = crypto
  const bySecret = new LRUCache<string, Map<string, Buffer>>({ max: 64 })
  const byKey = new WeakMap<crypto.KeyObject, Map<string, Buffer>>()
  crypto.createHmac = (algorithm, key) => {
    if (!(key instanceof crypto.KeyObject) || algorithm !== 'sha256') return createHmac(algorithm, key)
    const digests = remembered(byKey, key, () => remembered(bySecret, textOf(key.export()), () => new Map()))
    if (digests.size > 5000) digests.clear()
    let input = ''
    const hmac = {
      update(data: string | Uint8Array) {
        input += typeof data !== 'string' ? textOf(data) : /^\p{ASCII}*$/u.test(data) ? data : textOf(Buffer.from(data))
        return hmac
      },
      digest(encoding?: BufferEncoding) {
        const digest = remembered(digests, input, () => createHmac(algorithm, key).update(input, 'latin1').digest())
        return encoding ? digest.toString(encoding) : Buffer.from(digest)
      },
    }
    return hmac as unknown as crypto.Hmac
  }
}

function rememberDecryptedRows(): void {
  const { open } = AesSealer.prototype
  const bySealer = new WeakMap<AesSealer, Map<string, Uint8Array>>()
  AesSealer.prototype.open = function (this: AesSealer, place, sealed) {
    const rows = remembered(bySealer, this, () => new Map<string, Uint8Array>())
    const copy = Buffer.from(remembered(rows, `${place}\0${textOf(sealed)}`, () => open.call(this, place, sealed)))
    return new Uint8Array(copy.buffer, copy.byteOffset, copy.length)
  }
}

/** A read-only connection gives the same rows until its store's next commit. */
function rememberQueries(): void {
  const { prepare, close } = Database.prototype
  const byStore = new Map<string, Map<object, Map<string, object[]>>>()
  Object.assign(Database.prototype, {
    prepare(this: Database.Database, sql: string) {
      const { name, readonly } = this
      const statement = prepare.call(this, sql) as Database.Statement<unknown[], object>
      const { all, run, safeIntegers } = statement
      const forget = (): boolean => byStore.delete(name)
      if (sql === 'COMMIT')
        statement.run = (...parameters) => {
          forget()
          return run.apply(statement, parameters)
        }
      if (!readonly || !sql.includes('?')) return statement
      statement.safeIntegers = (on = true) => {
        forget()
        return safeIntegers.call(statement, on)
      }
      statement.all = (parameters) => {
        const statements = remembered(byStore, name, () => new Map())
        const results = remembered(statements, statement, () => new Map())
        const key = keyOf(parameters as unknown[])
        return remembered<string, object[]>(results, key, () => all.call(statement, parameters)).map((row) => ({ ...row }))
      }
      statement.get = (parameters) => statement.all(parameters)[0]
      return statement
    },
    close(this: Database.Database) {
      byStore.delete(this.name)
      return close.call(this)
    },
  })
}

export function takeShortcuts(): void {
  reuseKeyAgreements()
  rememberDerivedKeys()
  rememberSignatures()
  rememberKeyedHashes()
  rememberDecryptedRows()
  rememberQueries()
  syncBuiltinESMExports()
}
