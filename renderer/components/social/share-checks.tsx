/** Checks before sharing: personal details, possible secrets, files that cannot be checked, and a quote that would reach new people. */

import {
  type PolicyInput,
  type SharePreview,
  type ShareSource,
  widensQuote,
} from '../../../node-core/contract/api/social/shares.ts'
import { useText } from '../../app/language/language.tsx'
import type { NameSearch } from '../../queries/share-preview.ts'
import { Notice } from '../notice.tsx'
import { Checkbox } from './controls.tsx'
import { fileNote } from './file-notes.ts'
import { NameModelNotice } from './name-model.tsx'
import { NotUnderstood } from './not-understood.tsx'
import { OtherWords } from './other-words.tsx'
import { PersonalFinds } from './personal-finds.tsx'
import { toggled } from './share-policy.tsx'
import css from './social.module.css'

export function ShareChecks({
  search,
  preview: { uncertain, otherWords, moreWords, otherLanguage, nameModel, privateQuote, files, notUnderstood },
  source,
  change,
  policy,
  isFile = false,
}: {
  search: NameSearch
  preview: SharePreview
  source: ShareSource
  change(changes: ShareSource): void
  policy: PolicyInput
  isFile?: boolean
}) {
  const text = useText()
  const personal = uncertain.filter((find) => find.personal)
  const secrets = uncertain.filter((find) => !find.personal)
  const unchecked = files.filter(({ status }) => status === 'unchecked')
  const ticked = source.unchecked ?? unchecked.map(({ unit }) => unit)
  // A plain post is short, and the user has only just chosen its words.
  const isLibraryContent = nameModel !== undefined
  const words = isLibraryContent ? otherWords : []
  const wordsToCheck = words.filter(({ id }) => !source.accept?.includes(id)).length + (moreWords ?? 0)
  // The offer must be seen before “Hide all”. The progress of reading comes after it, so that its end does not move that button.
  const isModelMissing = search.model !== undefined && search.model.state !== 'installed'
  return (
    <>
      <NotUnderstood sessions={notUnderstood} />
      {unchecked.length > 0 && (
        <Notice kind="warning">
          <section aria-label={text('redaction.files')}>
            <p>{text('redaction.files')}</p>
            {unchecked.map((file) => (
              <Checkbox
                key={file.unit}
                label={`${file.name}: ${fileNote(file, text)}`}
                checked={ticked.includes(file.unit)}
                onChange={() => change({ unchecked: toggled(ticked, file.unit) })}
              />
            ))}
          </section>
        </Notice>
      )}
      {isModelMissing && <NameModelNotice search={search} />}
      {personal.length > 0 && (
        <PersonalFinds
          finds={personal}
          wordsToCheck={wordsToCheck}
          source={source}
          change={change}
          reveal={isFile || !!policy.public}
        />
      )}
      {words.length > 0 && <OtherWords otherWords={words} moreWords={moreWords} accept={source.accept} change={change} />}
      {isLibraryContent && otherLanguage && <p className={css.soft}>{text('redaction.language')}</p>}
      {!isModelMissing && <NameModelNotice search={search} />}
      {secrets.length > 0 && (
        <Notice kind="warning">
          <section aria-label={text('redaction.uncertain')}>
            <p>{text('redaction.uncertain')}</p>
            {secrets.map(({ id, text: found }) => (
              <Checkbox
                key={id}
                label={text('social.share.redact', { text: `${found.slice(0, 14)}…` })}
                checked={source.accept?.includes(id) ?? false}
                onChange={() => change({ accept: toggled(source.accept, id) })}
              />
            ))}
          </section>
        </Notice>
      )}
      {widensQuote(privateQuote, policy) && <Notice kind="warning">{text('redaction.quote')}</Notice>}
    </>
  )
}
