import { conversations } from '../../../node-core/contract/api/conversations.ts'
import type { SharePreview, ShareSource } from '../../../node-core/contract/api/shares.ts'
import { store } from '../../../node-core/contract/api/store.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language.tsx'
import { Button } from '../button.tsx'
import { Checkbox, Field, Fold, TextArea } from './controls.tsx'
import { markRedactions } from './mark-redactions.ts'
import { type LoadFile, PostBody } from './post-body.tsx'
import { toggled } from './share-policy.tsx'
import css from './social.module.css'

interface SourceProps {
  source: ShareSource
  change(changes: ShareSource): void
}

export function Preview({
  preview: { content, redactions, files, stakeholders },
  source,
  change,
}: SourceProps & { preview: SharePreview }) {
  const text = useText()
  const { call, download } = useClient()
  const loadFile: LoadFile = async (index) => {
    const file = files.find(({ attachment }) => attachment === index)
    if (file?.text !== undefined) return new Blob([file.text])
    const blob = file && (await call(conversations['units.get'], { unit: file.unit })).file?.blob
    if (!blob) throw new VivimError('blob-not-found')
    return (await download(store['blobs.get'], { blob })).blob()
  }
  const { alt = [], redact = [] } = source
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it. */}
      <section ref={markRedactions} className={css.preview} tabIndex={0} aria-label={text('social.share.preview')}>
        <p className={css.soft}>{text('social.share.preview')}</p>
        <PostBody content={content} loadFile={loadFile} expanded />
      </section>
      <div>
        {redactions.map(({ id, text: original }) => (
          <Checkbox
            key={id}
            label={text('social.share.redact', { text: original.slice(0, 80) })}
            checked={!source.keep?.includes(id)}
            onChange={() => change({ keep: toggled(source.keep, id) })}
          />
        ))}
        <Fold title={text('social.share.redact.more')}>
          <TextArea
            label={text('social.share.redact.lines')}
            defaultValue={redact.join('\n')}
            onChange={({ target }) => change({ redact: target.value.split('\n').filter((line) => line.trim()) })}
          />
        </Fold>
      </div>
      {files.map(({ unit, name, status }) => (
        <div key={unit}>
          <p className={css.soft}>
            <bdi>{name}</bdi>: {text(`social.file.${status}`)}
          </p>
          {status === 'stripped' && (
            <Field
              label={text('social.share.alt')}
              maxLength={1500}
              value={alt.find((one) => one.unit === unit)?.text ?? ''}
              onChange={({ target }) =>
                change({ alt: [...alt.filter((one) => one.unit !== unit), { unit, text: target.value }] })
              }
            />
          )}
        </div>
      ))}
      {stakeholders.map(({ who, person, reachable }) => (
        <p key={who} className={css.soft}>
          {text(reachable ? 'social.share.asked' : 'social.share.unreachable', { name: person?.name ?? who })}
          {!reachable && (
            <Button kind="quiet" onClick={() => change({ redact: [...redact, who] })}>
              {text('social.share.redact', { text: who })}
            </Button>
          )}
        </p>
      ))}
    </>
  )
}

export function ContentOptions({ source, change }: SourceProps) {
  const text = useText()
  return (
    <>
      <Field
        label={text('social.share.warning')}
        maxLength={500}
        value={source.warning ?? ''}
        onChange={({ target }) => change({ warning: target.value })}
      />
      <div>
        <Checkbox
          label={text('social.include.files')}
          checked={source.attachments !== false}
          onChange={({ target }) => change({ attachments: target.checked })}
        />
        {(['reasoning', 'tools', 'system', 'hidden'] as const).map((kind) => (
          <Checkbox
            key={kind}
            label={text(`social.include.${kind}`)}
            checked={source.include?.includes(kind) ?? false}
            onChange={() => change({ include: toggled(source.include, kind) })}
          />
        ))}
      </div>
    </>
  )
}
