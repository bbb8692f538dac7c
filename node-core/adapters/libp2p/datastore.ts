/** libp2p's store of peers, DHT records and providers. Strangers write to all three, so each has its own size limit. */
import type { PeerId } from '@libp2p/interface'
import { MemoryDatastore } from 'datastore-core/memory'
import type { Key } from 'interface-datastore'
import { LRUCache } from 'lru-cache'

const SECTION_BYTES = 8 << 20
const ENTRY_OVERHEAD_BYTES = 512
const SECTIONS = ['/peers/', '/dht/record/', '/dht/provider/', '/']

export class BoundedDatastore extends MemoryDatastore {
  readonly #sections = SECTIONS.map((prefix) => ({
    prefix,
    keys: new LRUCache<string, Key>({
      maxSize: SECTION_BYTES,
      noDisposeOnSet: true,
      dispose: (key) => void this.delete(key),
    }),
  }))

  readonly #ownRecord: string

  /** The peer's own record is never evicted: libp2p would recreate it without the protocols that identify announces. */
  constructor(own: PeerId) {
    super()
    this.#ownRecord = `/peers/${own.toCID()}`
  }

  override put(key: Key, value: Uint8Array): Key | Promise<Key> {
    const name = key.toString()
    const size = name.length + value.length + ENTRY_OVERHEAD_BYTES
    if (size > SECTION_BYTES) throw new RangeError('datastore entry too large')
    const keys = name === this.#ownRecord ? undefined : this.#sections.find(({ prefix }) => name.startsWith(prefix))?.keys
    keys?.delete(name)
    keys?.set(name, key, { size })
    // A copy, because a view would keep its whole network buffer alive.
    return super.put(key, new Uint8Array(value))
  }
}
