// Builds and updates elements. Strings become text nodes, never markup.

export function element(tag, {style, ...attributes}, ...children) {
  const made = document.createElement(tag);
  Object.assign(made.style, style); // the page's policy refuses the attribute
  for (const [name, value] of Object.entries(attributes)) {
    made.setAttribute(name, value);
  }
  made.append(...children.flat().filter(child => child !== false && child !== undefined));
  return made;
}

// Changes only what differs, so that focus, selection and scrolling outlive an update.
export function update(parent, children) {
  children.forEach((wanted, i) => {
    const present = parent.childNodes[i];
    if (!present) {
      parent.append(wanted);
    } else if (present.cloneNode().isEqualNode(wanted.cloneNode())) {
      update(present, [...wanted.childNodes]);
    } else {
      present.replaceWith(wanted);
    }
  });
  while (parent.childNodes.length > children.length) {
    parent.lastChild.remove();
  }
}

// A column is [title, function from a row to the content of its cell, classes].
export function table(columns, rows) {
  const titles = columns.map(([title, , classes = '']) => element('th', {scope: 'col', class: classes}, title));
  const cells = row => columns.map(([, cell, classes = '']) => element('td', {class: classes}, cell(row)));
  return element('div', {class: 'card scrolls'},
    element('table', {},
      element('thead', {}, element('tr', {}, titles)),
      element('tbody', {}, rows.map(row => element('tr', {}, cells(row))))));
}
