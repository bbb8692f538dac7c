import { expect, it } from 'vitest'
import { needsOf } from './needs.ts'

it('gives a component React, Tailwind and the bundled libraries that it imports', () => {
  const source = `import React, {\n  useState } from 'react'\nimport { Sun } from "lucide-react";import { Card } from '@/components/ui/card'\nimport './app.css'`
  expect(needsOf('component', source)).toEqual({ bundled: ['react', 'tailwind', 'lucide'], missing: [] })
})

it('names the imports that are not bundled', () => {
  const source = `import * as THREE from 'three'\nimport { Sidebar } from '@/components/ui/sidebar'\nimport x from './helpers'`
  expect(needsOf('component', source).missing).toEqual(['three', '@/components/ui/sidebar', 'helpers'])
})

it.each([
  ['https://cdnjs.cloudflare.com/ajax/libs/Chart.js/4.4.1/chart.umd.js', ['chart'], []],
  ['https://cdn.jsdelivr.net/npm/chart.js@4', ['chart'], []],
  ['https://cdn.tailwindcss.com', ['tailwind'], []],
  ['https://unpkg.com/@babel/standalone/babel.min.js', ['react'], []],
  ['https://cdn.jsdelivr.net/npm/chartjs-plugin-zoom', [], ['chartjs-plugin-zoom']],
  ['https://cdnjs.cloudflare.com/ajax/libs/three.js/r128/three.min.js', [], ['three.js']],
  ['https://example.org/js/d3.v7.min.js', ['d3'], []],
  ['https://cdnjs.cloudflare.com/ajax/libs/d3/7.8.5/d3.min.js', ['d3'], []],
  ['https://unpkg.com/d3-sankey', [], ['d3-sankey']],
])('reads a page’s script from %s', (address, bundled, missing) => {
  expect(needsOf('page', `<script defer src="${address}"></script>`)).toEqual({ bundled, missing })
})

it('names a missing style sheet, but no web font', () => {
  const link = (address: string) => `<link href="${address}" rel="stylesheet">`
  const page = link('https://fonts.googleapis.com/css2?family=Inter') + link('https://cdn.jsdelivr.net/npm/bootstrap@5/b.css')
  expect(needsOf('page', page).missing).toEqual(['bootstrap'])
})
