/** Finds and removes secrets and personal details from whatever leaves the library. See docs/reference/redaction.md. */

export { type AssistantFilter, assistantFilter } from './assistant-filter.ts'
export { checkAttachment, prepareAttachment, prepareFile, stripEmbeddedImages } from './attachments.ts'
export { bareSecrets, bareSecretsIn, dependsOnEarlier } from './bare-secrets.ts'
export { removeCredentials } from './credentials.ts'
export type { Field } from './field.ts'
export { isJson } from './is-json.ts'
export { fullLists } from './limits.ts'
export { mentionAddress } from './mentions.ts'
export { checkModelRuntime } from './model/installation.ts'
export type { ReadNames } from './model/reader.ts'
export type { KnownNames } from './people/persons.ts'
export { redactFields } from './redactor.ts'
