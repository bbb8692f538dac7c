import { ChevronLeft, ChevronRight } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { Redaction, SharePreview, ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import { store } from '../../../node-core/contract/api/store.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { useClient } from '../../app/client-context.tsx'
import { useText } from '../../app/language/language.tsx'
import { Button, IconButton } from '../button.tsx'
import { Checkbox, Field, Fold, TextArea } from './controls.tsx'
import { fileNote } from './file-notes.ts'
import { type Current, markRedactions } from './mark-redactions.ts'
import { type LoadFile, PostBody } from './post-body.tsx'
import own from './share.module.css'
import { toggled } from './share-policy.tsx'
import css from './social.module.css'

interface SourceProps {
  source: ShareSource
  change(changes: ShareSource): void
}

/** Markers of one kind look alike, so a redaction's own marker is known only if no earlier one occurs twice. */
function locate(redactions: Redaction[], at: number): Current | undefined {
  const one = redactions[at]
  if (!one) return undefined
  if (!one.applied) return { text: one.text, nth: undefined }
  const alike = redactions.slice(0, at).filter(({ applied, replacement }) => applied && replacement === one.replacement)
  return { text: one.replacement, nth: alike.every(({ count }) => count === 1) ? alike.length : undefined }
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
    // Added pictures come after the conversation's files.
    const blob = file
      ? (await call(conversations['units.get'], { unit: file.unit })).file?.blob
      : source.pictures?.at(index - content.attachments.length)?.blob
    if (!blob) throw new VivimError('blob-not-found')
    return (await download(store['blobs.get'], { blob })).blob()
  }
  const { alt = [], redact = [] } = source
  const box = useRef<HTMLElement>(null)
  const [step, setStep] = useState(0)
  const at = Math.min(step, redactions.length - 1)
  const current = redactions[at]
  const { text: marker, nth } = locate(redactions, at) ?? {}
  useEffect(
    () => (box.current ? markRedactions(box.current, marker ? { text: marker, nth } : undefined) : undefined),
    [marker, nth],
  )
  const move = (by: number) => () => setStep((at + by + redactions.length) % redactions.length)
  return (
    <>
      <b>{text('social.share.preview')}</b>
      {current && (
        <div className={own.stepper}>
          <Checkbox
            label={text('social.share.redact', { text: current.text.slice(0, 80) })}
            checked={!source.keep?.includes(current.id)}
            onChange={() => change({ keep: toggled(source.keep, current.id) })}
          />
          {redactions.length > 1 && (
            <>
              <IconButton label={text('places.share.previous')} onClick={move(-1)}>
                <ChevronLeft size={18} aria-hidden />
              </IconButton>
              <span role="status">{text('places.share.step', { at: at + 1, total: redactions.length })}</span>
              <IconButton label={text('places.share.next')} onClick={move(1)}>
                <ChevronRight size={18} aria-hidden />
              </IconButton>
            </>
          )}
        </div>
      )}
      <section
        data-preview
        ref={box}
        className={`${css.card} ${own.preview}`}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it.
        tabIndex={0}
        aria-label={text('social.share.preview')}
      >
        <PostBody content={content} loadFile={loadFile} expanded />
      </section>
      <div>
        <Fold title={text('social.share.redact.more')}>
          <TextArea
            label={text('social.share.redact.lines')}
            defaultValue={redact.join('\n')}
            onChange={({ target }) => change({ redact: target.value.split('\n').filter((line) => line.trim()) })}
          />
        </Fold>
      </div>
      {files
        .filter(({ status }) => status !== 'unchecked')
        .map(({ unit, name, status }) => (
          <div key={unit}>
            <p className={css.soft}>
              <bdi>{name}</bdi>: {fileNote({ status }, text)}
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
