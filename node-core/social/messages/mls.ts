/** MLS (RFC 9420) on encoded states. It is imported on first use. No function changes its input, so a failure loses nothing. */
import {
  type ClientConfig,
  type ClientState,
  type Credential,
  createApplicationMessage,
  createCommit,
  createGroup,
  decodeGroupState,
  decodeMlsMessage,
  defaultKeyPackageEqualityConfig,
  defaultLifetime,
  defaultLifetimeConfig,
  emptyPskIndex,
  encodeGroupState,
  encodeMlsMessage,
  generateKeyPackageWithKey,
  joinGroup,
  type KeyPackage,
  type MLSMessage,
  type PrivateKeyPackage,
  type Proposal,
  processPrivateMessage,
  type RatchetTree,
} from 'ts-mls'
import { unprotectPrivateMessage } from 'ts-mls/messageProtection.js'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { SUITE, suite } from './suite.ts'

/** Ties leaves to accounts within one chat. */
export interface Authority {
  account: Did
  /** A statement by which the account vouches for a signature key. */
  vouch(key: Uint8Array): Promise<Uint8Array>
  /** The account that vouched for `key`, if the statement is valid. */
  signerOf(statement: Uint8Array, key: Uint8Array): Promise<Did | undefined>
}
export interface Group {
  epoch: number
  members: Did[]
  state: Uint8Array
}
export interface KeyPackageSecrets {
  keyPackage: Uint8Array
  secrets: PrivateKeyPackage
}

/** Only keys of messages that have not arrived are retained. A used key is deleted at once. */
const keyRetentionConfig = { retainKeysForGenerations: 32, retainKeysForEpochs: 2, maximumForwardRatchetSteps: 2000 }
const DID_LENGTH = 56

/** An identity is the DID followed by the statement that proves it. */
const didIn = (credential: Credential): Did | undefined =>
  credential.credentialType === 'basic' ? (Buffer.from(credential.identity.subarray(0, DID_LENGTH)).toString() as Did) : undefined
const leavesOf = (tree: RatchetTree): (Did | undefined)[] =>
  tree.filter((_, index) => index % 2 === 0).map((node) => (node?.nodeType === 'leaf' ? didIn(node.leaf.credential) : undefined))

const configOf = (authority: Authority): ClientConfig => ({
  keyRetentionConfig,
  lifetimeConfig: defaultLifetimeConfig,
  keyPackageEqualityConfig: defaultKeyPackageEqualityConfig,
  paddingConfig: { kind: 'padUntilLength', padUntilLength: 256 },
  authService: {
    validateCredential: async (credential, key) =>
      credential.credentialType === 'basic' &&
      (await authority.signerOf(credential.identity.subarray(DID_LENGTH), key)) === didIn(credential),
  },
})

function load(authority: Authority, group: Group): ClientState {
  const [state] = decodeGroupState(new Uint8Array(group.state), 0) ?? []
  if (!state) throw new VivimError('storage-corrupt')
  return { ...state, clientConfig: configOf(authority) }
}
const store = (state: ClientState): Group => ({
  epoch: Number(state.groupContext.epoch),
  members: leavesOf(state.ratchetTree).filter((did) => did !== undefined),
  state: encodeGroupState(state),
})

function parse<Format extends MLSMessage['wireformat']>(wireformat: Format, bytes: Uint8Array) {
  const [message] = decodeMlsMessage(new Uint8Array(bytes), 0) ?? []
  if (message?.wireformat !== wireformat) throw new TypeError(`expected ${wireformat}`)
  return message as Extract<MLSMessage, { wireformat: Format }>
}

/** Runs work on another node's input. Error: `message-invalid`. */
async function untrusted<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (cause) {
    throw isVivimError(cause) ? cause : new VivimError('message-invalid', undefined, { cause })
  }
}

async function generate(authority: Authority): Promise<{ publicPackage: KeyPackage; privatePackage: PrivateKeyPackage }> {
  const keys = await suite.signature.keygen()
  const identity = new Uint8Array(Buffer.concat([Buffer.from(authority.account), await authority.vouch(keys.publicKey)]))
  return generateKeyPackageWithKey(
    { credentialType: 'basic', identity },
    { versions: ['mls10'], ciphersuites: [SUITE], extensions: [], proposals: [], credentials: ['basic'] },
    defaultLifetime,
    [],
    keys,
    suite,
  )
}

export async function newKeyPackage(authority: Authority): Promise<KeyPackageSecrets> {
  const { publicPackage: keyPackage, privatePackage: secrets } = await generate(authority)
  return { keyPackage: encodeMlsMessage({ version: 'mls10', wireformat: 'mls_key_package', keyPackage }), secrets }
}

export async function create(authority: Authority, name: string): Promise<Group> {
  const { publicPackage, privatePackage } = await generate(authority)
  return store(await createGroup(new TextEncoder().encode(name), publicPackage, privatePackage, [], suite, configOf(authority)))
}

export const join = (authority: Authority, name: string, own: KeyPackageSecrets, bytes: Uint8Array): Promise<Group> =>
  untrusted(async () => {
    const { welcome } = parse('mls_welcome', bytes)
    const { keyPackage } = parse('mls_key_package', own.keyPackage)
    const config = configOf(authority)
    const state = await joinGroup(welcome, keyPackage, own.secrets, emptyPskIndex, suite, undefined, undefined, config)
    if (Buffer.from(state.groupContext.groupId).toString() !== name) throw new TypeError('the welcome is for another group')
    return store(state)
  })

/** Removes and adds members. An added member's earlier leaf is replaced. Without changes, it refreshes the own keys. */
export const commit = (
  authority: Authority,
  group: Group,
  { remove = [], add }: { remove?: readonly Did[]; add?: { who: Did; keyPackage: Uint8Array } },
): Promise<{ group: Group; commit: Uint8Array; welcome: Uint8Array | undefined }> =>
  untrusted(async () => {
    const state = load(authority, group)
    const extraProposals = leavesOf(state.ratchetTree).flatMap((did, removed): Proposal[] =>
      did && (did === add?.who || remove.includes(did)) ? [{ proposalType: 'remove', remove: { removed } }] : [],
    )
    if (add) {
      const { keyPackage } = parse('mls_key_package', add.keyPackage)
      if (didIn(keyPackage.leafNode.credential) !== add.who) throw new TypeError('the key package is another account’s')
      extraProposals.push({ proposalType: 'add', add: { keyPackage } })
    }
    const result = await createCommit({ state, cipherSuite: suite }, { extraProposals, ratchetTreeExtension: true })
    return {
      group: store(result.newState),
      commit: encodeMlsMessage(result.commit),
      welcome: result.welcome && encodeMlsMessage({ version: 'mls10', wireformat: 'mls_welcome', welcome: result.welcome }),
    }
  })

/** Applies a commit that `owner` made. */
export const apply = (authority: Authority, group: Group, owner: Did, bytes: Uint8Array): Promise<Group> =>
  untrusted(async () => {
    const state = load(authority, group)
    const leaves = leavesOf(state.ratchetTree)
    const { privateMessage } = parse('mls_private_message', bytes)
    const result = await processPrivateMessage(state, privateMessage, emptyPskIndex, suite, (incoming) =>
      incoming.kind === 'commit' &&
      leaves[incoming.senderLeafIndex ?? -1] === owner &&
      incoming.proposals.every(({ proposal }) => proposal.proposalType === 'add' || proposal.proposalType === 'remove')
        ? 'accept'
        : 'reject',
    )
    if (result.newState.groupContext.epoch !== state.groupContext.epoch + 1n) throw new TypeError('not a commit by the owner')
    return store(result.newState)
  })

/** A state that decrypts and follows commits, but cannot sign as this member. */
export function withoutSigningKey(state: Uint8Array): Uint8Array {
  const [decoded] = decodeGroupState(new Uint8Array(state), 0) ?? []
  if (!decoded) throw new VivimError('storage-corrupt')
  return encodeGroupState({ ...decoded, signaturePrivateKey: new Uint8Array() })
}

export async function encrypt(authority: Authority, group: Group, plain: Uint8Array): Promise<{ group: Group; mls: Uint8Array }> {
  const { newState, privateMessage } = await createApplicationMessage(load(authority, group), plain, suite)
  return {
    group: store(newState),
    mls: encodeMlsMessage({ version: 'mls10', wireformat: 'mls_private_message', privateMessage }),
  }
}

/** Decrypts an application message that a leaf of `from` signed. The library's own function does not name the sender. */
export const decrypt = (
  authority: Authority,
  group: Group,
  from: Did,
  bytes: Uint8Array,
): Promise<{ group: Group; plain: Uint8Array }> =>
  untrusted(async () => {
    const state = load(authority, group)
    const { privateMessage } = parse('mls_private_message', bytes)
    const earlier = state.historicalReceiverData.get(privateMessage.epoch)
    const { secretTree, ratchetTree, groupContext } = earlier ?? state
    const { senderDataSecret } = earlier ?? state.keySchedule
    const opened = await unprotectPrivateMessage(
      senderDataSecret,
      privateMessage,
      secretTree,
      ratchetTree,
      groupContext,
      keyRetentionConfig,
      suite,
    )
    const { content } = opened.content
    const sender = content.sender.senderType === 'member' ? leavesOf(ratchetTree)[content.sender.leafIndex] : undefined
    if (content.contentType !== 'application' || sender !== from) throw new TypeError('not a message by its sender')
    ;(earlier ?? state).secretTree = opened.tree
    return { group: store(state), plain: content.applicationData }
  })
