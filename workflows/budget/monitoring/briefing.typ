// The governor's briefing. Its input is a `Briefing` of briefing.py, and its colours are those of money.css.
#let briefing = json(bytes(sys.inputs.said)).briefing
#let colours = (
  paid: rgb("0f5c62"), committed: rgb("87adb0"), uncommitted: rgb("e3b95f"),
  returned: rgb("7d8a8b"), lapsed: rgb("a1211b"), unreported: rgb("d9dfdc"),
  late: rgb("a1211b"), due: rgb("7a4a00"), done: rgb("1c6236"),
)
#let rule = 0.5pt + colours.unreported
#set document(title: briefing.title)
#set page(paper: "a4", margin: (x: 14mm, y: 12mm), fill: white)
#set text(font: "Sarabun", size: 9.5pt, lang: "th", top-edge: 1em, bottom-edge: -0.35em)
#set par(leading: 1pt, spacing: 2pt)
#set block(spacing: 4pt)
#set table(stroke: (x, y) => (top: rule), inset: (x, y) => (left: if x > 0 { 8pt } else { 0pt }, y: 2.5pt, right: 0pt))
#show heading: it => block(above: 11pt, below: 3pt, text(11.5pt, fill: colours.paid, it.body))

#let small(body) = text(8pt, fill: rgb("526164"), body)
#let coloured(entry, body) = if entry.colour == "" { body } else { text(fill: colours.at(entry.colour), strong(body)) }
#let noted(body, note) = if note == "" { body } else [#body \ #small(note)]
#let bar(shares, height, target: none) = block(width: 100%, height: height, {
  stack(dir: ltr, ..shares.pairs().map(((part, share)) => {
    rect(width: share * 1%, height: height, fill: colours.at(part), stroke: 0.5pt + white)
  }))
  if target != none { place(top + left, dx: target * 1% - 1pt, dy: -3pt, rect(width: 2pt, height: height + 6pt, fill: black)) }
})
#let entries(rows, columns: (1fr, auto)) = for entry in rows {
  block(spacing: 0pt, table(
    columns: columns, align: (left, right),
    noted(entry.text, entry.note), text(8.5pt, coloured(entry, entry.value)),
  ))
}
#let entry-list(section) = {
  heading(section.heading)
  entries(section.entries)
  block(small(section.footer))
}

#let money = {
  grid(
    columns: (1fr, auto), gutter: 10pt, align: (left + bottom, right + bottom),
    noted(text(14pt, strong(briefing.spending.text)), briefing.spending.note),
    if briefing.rank != none { noted(text(14pt, coloured(briefing.rank, briefing.rank.text)), briefing.rank.value) },
  )
  if briefing.parts.len() > 0 {
    block(above: 8pt, below: 6pt, bar(briefing.bar, 16pt, target: briefing.target))
    grid(columns: briefing.parts.len(), column-gutter: 1fr, ..briefing.parts.map(part => [
      #box(square(size: 6pt, fill: colours.at(part.colour))) #small(part.text) \
      #text(15pt, strong(part.value)) \
      #small(part.note)
    ]))
  }
  v(4pt)
  entries(briefing.facts, columns: (auto, 1fr))
}

#let projects(count) = {
  heading(briefing.counts.text)
  block(small(briefing.counts.note))
  if count > 0 {
    table(
      columns: (1fr, auto, 18mm, 20mm), align: (left, left, right, right),
      ..briefing.columns.map(small),
      ..briefing.projects.slice(0, count).map(project => (
        noted(text(9pt, project.name), project.note),
        noted(text(8.5pt, coloured(project.status, project.status.text)), project.status.value),
        project.budget,
        [#project.paid #bar(project.bar, 5pt)],
      )).flatten(),
    )
  }
  if count < briefing.project_count { block(small[และอีก #(briefing.project_count - count) โครงการ]) }
}

#let sheet(count) = {
  block(width: 100%, below: 10pt, inset: (bottom: 5pt), stroke: (bottom: 1.5pt + colours.paid), {
    text(17pt, fill: colours.paid, strong(briefing.title))
    h(1fr)
    box(small(briefing.subtitle))
  })
  money
  if briefing.lapsing != none { entry-list(briefing.lapsing) }
  entry-list(briefing.decisions)
  projects(count)
  if briefing.results.len() > 0 {
    block(above: 11pt, grid(columns: briefing.results.map(_ => 1fr), gutter: 16pt, ..briefing.results.map(entry-list)))
  }
  block(small(briefing.partners))
}

// The table loses rows until the page fits. If five rows are still too many, the whole page shrinks.
#layout(area => {
  let body(count) = block(width: area.width, breakable: false, align(left, sheet(count)))
  let count = briefing.projects.len()
  while count > 5 and measure(body(count)).height > area.height { count -= 1 }
  let height = measure(body(count)).height
  let factor = calc.min(1, area.height / height)
  place(top + center, scale(factor * 100%, origin: top, block(height: height, breakable: false, body(count))))
})
